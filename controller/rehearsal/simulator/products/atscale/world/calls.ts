/**
 * Handles an arriving vendor command.
 */
import type { Request } from "../../../model.ts";
import { between } from "../../../world/chance.ts";
import { openCall } from "../../../world/scene.ts";
import { beginBalance, isBalance } from "./balancer.ts";
import { neverStarted } from "./begin.ts";
import { beginControl, controlChanges } from "./control.ts";
import { faultOf, hasFault, isDead } from "./faults.ts";
import { judgeStart } from "./judge.ts";
import { hostOf, type Scene, schedule } from "./scene.ts";
import type { Call } from "./state.ts";
import { beginStop } from "./stop.ts";
import {
  CONTROLDATA_MS,
  LISTING_MS,
  REFUSAL_MS,
  SERVICE_RUNNING_MS,
  SPAWN_STAGGER_MS,
  START_RETURNS_MS,
} from "./timings.ts";
import { servicesOf } from "./topology.ts";
import { startFromVolume } from "./volumes.ts";

export function beginCall(scene: Scene, request: Request): void {
  const { world } = scene;
  const n = world.callCount + 1;
  const call: Call = { ...request, ...recordedAs(request), n, changes: changesState(request) };
  openCall(scene, call);
  if (isDead(world, call.node)) return; // never replies
  switch (call.command) {
    case "atscale_stop":
      beginStop(scene, call);
      break;
    case "atscale_start":
      beginStart(scene, call);
      break;
    case "atscale_service_control":
      beginControl(scene, call);
      break;
    case "postgres_nodes":
      schedule(scene, LISTING_MS, { kind: "answer", call: call.id });
      break;
    case "pg_controldata":
      schedule(scene, CONTROLDATA_MS, { kind: "answer", call: call.id });
      break;
    case "lb_drain":
    case "lb_undrain":
    case "lb_status":
      beginBalance(scene, call);
      break;
    default:
      schedule(scene, 0, { kind: "end", call: call.id, exit: 127, out: "", err: "no such vendor command\n" });
      break;
  }
}

/** The balancer's one script is logged as three commands: `lb_drain`, `lb_undrain` and `lb_status`. */
function recordedAs({ command, argv }: Request): Pick<Call, "command" | "argv"> {
  return isBalance(command, argv) ? { command: `lb_${argv[0]}`, argv: argv.slice(1) } : { command, argv };
}

function changesState({ command, argv }: Request): boolean {
  if (command === "atscale_service_control") return controlChanges(argv);
  if (command === "muster-lb" && argv[0] === "status") return false;
  return !["postgres_nodes", "pg_controldata"].includes(command);
}

/** atscale_start: starts supervisor, which spawns the services; the command returns while they are STARTING. */
function beginStart(scene: Scene, call: Call): void {
  const { world } = scene;
  const { node } = call;
  const host = hostOf(world, node);
  const end = (afterMs: number, exit: number, out: string, err: string) =>
    schedule(scene, afterMs, { kind: "end", call: call.id, exit, out, err });
  judgeStart(scene, node);
  if (hasFault(world, node, "start-fails")) {
    end(REFUSAL_MS, 1, "", "ERROR: atscale_start: supervisord did not start\n");
    return;
  }
  if (host.job === "stopping") {
    end(REFUSAL_MS, 1, "", "ERROR: AtScale services are being stopped\n");
    return;
  }
  if (host.supervisor === "up") {
    end(REFUSAL_MS, 0, "AtScale services are already running\n", "");
    return;
  }

  startFromVolume(scene, node);
  const slowerMs = 1_000 * (faultOf(world, node, "slow-start")?.value ?? 0);
  host.supervisor = "up";
  host.job = "starting";
  host.life += 1;
  const { life } = host;
  for (const [position, service] of servicesOf(world.setup, node).entries()) {
    const run = host.services[service]?.run ?? 0;
    host.services[service] = { ...neverStarted(world.nowMs), run };
    const spawnMs = SPAWN_STAGGER_MS * (position + 1);
    const runningMs = slowerMs + between(world.setup.seed, SERVICE_RUNNING_MS, node, service, "start", life);
    schedule(scene, spawnMs, { kind: "service-spawns", node, life, service, settleMs: runningMs - spawnMs });
  }
  end(between(world.setup.seed, START_RETURNS_MS, node, "start", life), 0, "Starting AtScale services\n", "");
}
