/**
 * Applies `muster host dead` to a run: open commands on the host end as unknown, and its nodes count as left out. The
 * run never probes or changes them again, even if the agent comes back. Pure.
 */

import { itemOf } from "./evolve-command.ts";
import { describePause } from "./pause-reasons.ts";
import { getActingNode, isOver, type OpenCommand, type Run, type RunStatus, type Step } from "./run.ts";
import type { Ended, RunEvent } from "./run-events.ts";
import { withPhase, withStep } from "./update-run.ts";

type HostDead = Extract<RunEvent, { type: "host-dead" }>;

export function hostDead(run: Run, event: HostDead): Run {
  const { host, who, reason, atMs, token } = event;
  const nodes = nodesOn(run, host);
  const ended: Ended = { outcome: "unknown", reason: `${who} declared ${host} dead: ${reason}` };
  const open = [...run.open.values()].filter(({ id }) => nodes.includes(getActingNode(id)));
  const closed = open.reduce((known, command) => closedAs(known, command, ended), run);
  const achieved = new Map([...run.achieved].filter(([node]) => !nodes.includes(node)));
  const without = [...run.plan.without, ...nodes.filter((node) => !run.plan.without.includes(node))];
  const next: Run = {
    ...closed,
    open: new Map([...run.open].filter(([id]) => !nodes.includes(getActingNode(id)))),
    achieved,
    // The host's nodes are treated as if the plan had left them out: they count as down in quorums, and get no probes.
    plan: { ...run.plan, without },
    deadHosts: new Map(run.deadHosts).set(host, { who, reason, atMs }),
    watermark: token,
  };
  return { ...next, status: statusWithout(next, host, nodes) };
}

export const isOnDeadHost = (run: Run, node: string): boolean =>
  run.cluster.nodes.some(({ name, host }) => name === node && run.deadHosts.has(host));

export interface StillPlanned {
  readonly node: string;
  readonly host: string;
}

/** Returns the first node on a dead host that the plan still needs, or null. A person must skip that node or end the run. */
export function plannedOnDeadHost(run: Run): StillPlanned | null {
  const found = run.cluster.nodes.find(({ name, host }) => run.deadHosts.has(host) && isPlanned(run, name));
  return found ? { node: found.name, host: found.host } : null;
}

export function saysDead(run: Run, host: string): string {
  const dead = run.deadHosts.get(host);
  return `${host} was declared dead by ${dead?.who ?? "a person"}: ${dead?.reason ?? ""}`;
}

function isPlanned(run: Run, node: string): boolean {
  return run.phases.some(({ state, plan, steps }) => {
    if (state === "done") return false;
    const step = steps.get(node);
    return state === "begun" ? step !== undefined && !isOver(step) : [...plan.nodes, ...plan.already].includes(node);
  });
}

function closedAs(run: Run, command: OpenCommand, ended: Ended): Run {
  const { id, node, phase } = command;
  if (command.remedy) {
    const phases = withPhase(run, phase, (p) => ({
      ...p,
      remedies: p.remedies.map((remedy) => (remedy.command === id ? { ...remedy, ended } : remedy)),
    }));
    return { ...run, phases };
  }
  const before = run.phases[phase]?.steps.get(node);
  if (before?.is !== "open") return run;
  const step: Step = { is: "ended", attempt: before.attempt, command: id, ended, tail: [], ...itemOf(before) };
  return withStep(run, phase, node, step);
}

function statusWithout(run: Run, host: string, nodes: readonly string[]): RunStatus {
  const { status } = run;
  if (status.is !== "paused" || !describePause(status.rule).awaitsHost) return status;
  if (status.node !== null && !nodes.includes(status.node)) return status;
  const reason = saysDead(run, host);
  return { ...status, rule: "host-dead", reason, node: plannedOnDeadHost(run)?.node ?? null };
}

const nodesOn = (run: Run, host: string): string[] =>
  run.cluster.nodes.flatMap((node) => (node.host === host ? [node.name] : []));
