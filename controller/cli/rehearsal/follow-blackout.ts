/** `muster rehearse blackout`: cuts the power, and shows what autostart does. Only a person's answer sends a request that changes anything. */
import { systemClock } from "../../../shared/clock.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { ClusterStatus } from "../../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
import type { Status } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { blackOut } from "../../rehearsal/blackout.ts";
import type { Stage } from "../../rehearsal/stage.ts";
import { recordFaults } from "../../rehearsal/staged-faults.ts";
import type { FleetSession } from "../client/session.ts";
import { watch } from "../client/watch.ts";
import { renderStatus } from "../output/render-status.ts";
import { wrap } from "../output/text/wrap.ts";
import { askPerson, type Practice } from "./interactive-pauses.ts";
import type { Progress, RecordingSession } from "./recording-session.ts";

const ASK_EVERY_MS = 200;
/** In real time, for each wait outside a run. */
const CHANGES_WITHIN_MS = 600_000;

interface Blackout {
  readonly seen: RecordingSession;
  readonly stage: Stage;
  readonly cluster: Cluster;
  readonly faults: readonly string[];
  readonly signal: AbortSignal;
  /** Null if nobody can be asked. */
  readonly practice: Practice | null;
}

/** Ends when the cluster is up again, or autostart needs a person and gets no help. */
export async function followBlackout({ seen, stage, cluster, faults, signal, practice }: Blackout): Promise<Progress> {
  const { terminal } = seen.shell;
  const fleet = await seen.shell.fleet();
  let said = "";
  let wasHelped = false;
  const say = (text: string): void => {
    if (text !== said) terminal.out(wrap(text, terminal.style().width).join("\n"));
    said = text;
  };
  const awaitStatus = async (isReached: (now: ClusterStatus) => boolean): Promise<[Status, ClusterStatus]> => {
    for (const until = systemClock.now() + CHANGES_WITHIN_MS; systemClock.now() < until; ) {
      const status = await readStatus(fleet);
      const [now] = status?.clusters ?? [];
      if (status && now && isReached(now)) return [status, now];
      await systemClock.sleep(ASK_EVERY_MS, signal);
    }
    throw new MusterError("internal", `${cluster.name} has not changed for 10 minutes. ${said}`);
  };

  await awaitStatus(({ autostart }) => autostart?.watched === cluster.nodes.length);
  say(
    `${cluster.name} is up. Its hosts and the controller lose their power; then the hosts boot, the controller last.`,
  );
  await blackOut(stage, cluster, faults);
  recordFaults(stage, cluster, faults);
  const isNewRun = ({ run }: ClusterStatus): boolean => run !== "" && run !== seen.run()?.id;
  const isBlocked = ({ state, autostart }: ClusterStatus): boolean => state !== "up" && autostart?.state === "blocked";
  const hasMoved = async (): Promise<boolean> => {
    const now = (await readStatus(fleet).catch(() => null))?.clusters[0];
    return now !== undefined && (isNewRun(now) || !isBlocked(now));
  };
  for (;;) {
    const [status, now] = await awaitStatus((one) => {
      if (one.autostart?.state === "waiting") say(one.autostart.sentence);
      return isNewRun(one) || isBlocked(one) || one.state === "up";
    });
    if (isNewRun(now)) {
      say(now.autostart?.sentence ?? "");
      await watch(seen.shell, fleet, { name: now.run, known: true, endsAtPause: true });
      continue;
    }
    terminal.out(`\n${renderStatus(status, false, terminal.style())}`);
    const { id = "", pause = null } = seen.run() ?? {};
    if (now.state === "up") {
      const { commands } = await stage.judge();
      return { id, pause: null, state: "done", verdict: describeReturn(cluster, commands.length, wasHelped) };
    }
    do {
      if (
        !practice ||
        (await askPerson(practice, { pause, example: `muster status ${cluster.name}`, hasMoved })) === "end"
      )
        return { id, pause, state: "paused", verdict: now.autostart?.sentence ?? "" };
    } while (!(await hasMoved()));
    wasHelped = true;
  }
}

/** Null unless the controller answers and leads: until then, autostart does not act on what it shows. */
async function readStatus(fleet: FleetSession): Promise<Status | null> {
  try {
    const status = await fleet.call("GetStatus", {});
    return status.epoch > 0 ? status : null;
  } catch (error) {
    if (error instanceof MusterError) return null;
    throw error;
  }
}

function describeReturn({ name }: Cluster, commands: number, wasHelped: boolean): string {
  const returned = `${name} returned ${wasHelped ? "after it had waited for a person" : "without a person"}`;
  if (commands > 0) return returned;
  return `${returned}. Its nodes started by themselves when their hosts booted, so Muster ran no command and did not decide their order`;
}
