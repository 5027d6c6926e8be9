/**
 * rolehostd on one host: it starts its roles and joins the system when a majority of administrators runs. When stopping, it waits for
 * active work.
 */
import { between } from "../../../world/chance.ts";
import { hasQuorum } from "./availability.ts";
import { faultOf, hasFault } from "./faults.ts";
import { BEGINNING, JOINED, log, ROLES_STARTED, rotate } from "./log.ts";
import { failPipelines } from "./pipelines.ts";
import { loseQueries } from "./queries.ts";
import { hasRole, hostOf, type Scene, schedule } from "./scene.ts";
import type { DueOf, World } from "./state.ts";
import { answerWaiting, loseConnections } from "./statements.ts";
import {
  INITIALISES_LATER_MS,
  INITIALISES_MS,
  QUORUM_FORMS_MS,
  ROTATES_AFTER_MS,
  SEGMENTS_BACK_MS,
} from "./timings.ts";

export function rolehostdBegan(scene: Scene, node: string): void {
  const { world } = scene;
  const host = hostOf(world, node);
  const { run } = host.units.rolehostd;
  host.daemon = "starting";
  host.quiesced = false;
  host.segments = "away";
  log(scene, node, ...BEGINNING);
  if (hasFault(world, node, "log-rotated")) schedule(scene, ROTATES_AFTER_MS, { kind: "rotates", node, run });
  if (!hasFault(world, node, "never-ready"))
    schedule(scene, initialisesMs(world, node), { kind: "initialised", node, run });
  considerJoining(scene);
}

/** Its own roles have started; now it waits for a majority of administrators. */
export function initialised(scene: Scene, { node, run }: DueOf<"initialised">): void {
  if (!isRun(scene.world, node, run) || hostOf(scene.world, node).daemon !== "starting") return;
  hostOf(scene.world, node).daemon = "waiting";
  log(scene, node, ...ROLES_STARTED);
  considerJoining(scene);
}

function considerJoining(scene: Scene): void {
  const waits = Object.values(scene.world.hosts).some(({ daemon }) => daemon === "waiting");
  if (waits && hasQuorum(scene.world)) schedule(scene, QUORUM_FORMS_MS, { kind: "quorum-forms" });
}

export function quorumForms(scene: Scene): void {
  const { world } = scene;
  if (!hasQuorum(world)) return;
  for (const [node, host] of Object.entries(world.hosts)) {
    if (host.daemon !== "waiting" || host.units.rolehostd.state !== "active") continue;
    host.daemon = "ready";
    log(scene, node, ...JOINED);
    const { run } = host.units.rolehostd;
    const backMs = between(world.setup.seed, SEGMENTS_BACK_MS, node, "segments", run);
    if (hasRole(world, node, "foundation")) schedule(scene, backMs, { kind: "segments-back", node, run });
  }
  answerWaiting(scene);
}

export function segmentsBack(scene: Scene, { node, run }: DueOf<"segments-back">): void {
  if (isRun(scene.world, node, run)) hostOf(scene.world, node).segments = "there";
}

export function rotates(scene: Scene, { node, run }: DueOf<"rotates">): void {
  if (isRun(scene.world, node, run)) rotate(scene, node);
}

/** `cut`: it was killed before its quiesce had finished. */
export function rolehostdEnded(scene: Scene, node: string, { cut }: { cut: boolean }): void {
  const host = hostOf(scene.world, node);
  if (cut || !host.quiesced) failPipelines(scene, node);
  host.daemon = "off";
  host.quiesced = false;
  host.segments = "away";
  loseConnections(scene, node);
  loseQueries(scene, node, cut);
}

function initialisesMs(world: World, node: string): number {
  const slow = faultOf(world, node, "slow-ready")?.value;
  if (typeof slow === "number") return slow * 1_000;
  const { run } = hostOf(world, node).units.rolehostd;
  const later = hasFault(world, node, "old-ready-line") ? INITIALISES_LATER_MS : 0;
  return later + between(world.setup.seed, INITIALISES_MS, node, "initialises", run);
}

function isRun(world: World, node: string, run: number): boolean {
  const { rolehostd } = hostOf(world, node).units;
  return rolehostd.run === run && rolehostd.state === "active";
}
