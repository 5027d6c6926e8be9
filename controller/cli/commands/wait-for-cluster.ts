/** Waits until every node of a cluster is seen in one state, by observations that arrived after the wait began. */

import { readDuration } from "../../../shared/duration-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { ClusterStatus } from "../../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
import { nameNodeState } from "../../../shared/wire/shown-states.ts";
import { shortList } from "../../cluster/run/model/truncate-evidence.ts";
import type { CliContext } from "../context/cli-context.ts";
import { printResult } from "../context/cli-context.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";

export interface WaitFlags {
  readonly for: "up" | "stopped";
  readonly timeout: string;
}

const AGAIN_MS = 1_000;
/** In a long wait, a host may have fallen silent since its last result. */
const FRESH_MS = 10_000;
/** Another controller may take over within the timeout. */
const PASSING_ERRORS: readonly string[] = ["controller-away", "bus-away", "not-leader"];

export async function waitForCluster(
  context: CliContext,
  cluster: string,
  { for: desiredState, timeout }: WaitFlags,
): Promise<number> {
  const timeoutMs = timeout === "0" ? 0 : readDuration(timeout)?.ms;
  if (timeoutMs === undefined) throw new UsageError(`--timeout is "${timeout}"`, "write a duration, such as 10m");
  const { clock } = context.terminal;
  const fleet = await context.fleet();
  const beganMs = clock.now();
  // A new state needs no extra probes, because agents report it by themselves.
  for (let fresh = true; ; await clock.sleep(AGAIN_MS)) {
    let blockers: string[];
    try {
      const [status]: ClusterStatus[] = (await fleet.call("GetStatus", { cluster, fresh })).clusters;
      if (status?.name !== cluster) throw new UsageError("wait for what?", "name a cluster");
      blockers = listBlockers(status, desiredState, Math.min(FRESH_MS, clock.now() - beganMs));
      fresh = status.state === desiredState;
    } catch (error) {
      if (!(error instanceof MusterError && PASSING_ERRORS.includes(error.code))) throw error;
      blockers = [error.message];
    }
    const reached = blockers.length === 0;
    if (!reached && clock.now() - beganMs < timeoutMs) continue;
    const text = reached
      ? `Every node of ${cluster} is ${desiredState}.`
      : `${cluster} is not ${desiredState} after ${timeout}: ${shortList(blockers)}.`;
    printResult(context, { cluster, for: desiredState, reached, obstacles: blockers }, () => sanitize(text));
    return reached ? EXIT.done : EXIT.ended;
  }
}

function listBlockers({ run, nodes }: ClusterStatus, desiredState: string, freshMs: number): string[] {
  const ofNodes = nodes.flatMap(({ node, state, failed, ageMs }) => {
    if (state !== desiredState) return `${node} is ${nameNodeState({ state, failed })}`;
    return ageMs < 0 || ageMs > freshMs ? `${node} has no new observation` : [];
  });
  return [...(run === "" ? [] : [`the run ${run} is open`]), ...ofNodes];
}
