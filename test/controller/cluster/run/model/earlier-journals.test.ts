/**
 * Journals of an earlier version yield the same state as in that version, which was recorded next to them: code changes never change the
 * meaning of a log.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { decodeEvent } from "../../../../../controller/cluster/codec/stored-events.ts";
import { issuesCommands } from "../../../../../controller/cluster/plan/phase-kinds.ts";
import { fold } from "../../../../../controller/cluster/run/model/evolve-run.ts";
import { isOverridden } from "../../../../../controller/cluster/run/model/is-overridden.ts";
import type { Run } from "../../../../../controller/cluster/run/model/run.ts";
import type { RunEvent } from "../../../../../controller/cluster/run/model/run-events.ts";
import { decodeBody } from "../../../../../controller/journal/journal-entry.ts";
import { parseLines } from "../../../../../controller/journal/journal-format.ts";

interface Recorded {
  /** Rules that may have been overridden. */
  readonly rules: readonly string[];
  /** By number of events read. */
  readonly states: Readonly<Record<string, unknown>>;
}

const read = (name: string) => readFileSync(new URL(`../../../../fixtures/journals/${name}`, import.meta.url), "utf8");

test.each([
  ["a roll with a debt, a takeover, a pause and overrides given by name", "ocient-roll"],
  ["a stop that overrode a refusal, paused, and went on against a rule", "atscale-stop"],
])("%s is the same run as before", (_, name) => {
  const events = parseLines(read(`${name}.jsonl`)).map(({ body }) => decodeEvent(decodeBody(body).event) as RunEvent);
  const { rules, states } = JSON.parse(read(`${name}.folded.json`)) as Recorded;
  expect(Object.keys(states).at(-1)).toBe(String(events.length));
  for (const [n, state] of Object.entries(states)) {
    const run = fold(events.slice(0, Number(n)));
    expect(run && asRecorded(run, rules), `after ${n} events`).toEqual(state);
  }
});

/** Has its own names, so that the code may rename anything. */
function asRecorded(run: Run, rules: readonly string[]): unknown {
  const overriddenOn = (node: string | null) => rules.filter((rule) => isOverridden(run, rule, node));
  const state = {
    id: run.id,
    life: run.status,
    events: run.events,
    floor: run.watermark,
    mustCheckAgain: run.reverify,
    gapMs: run.gapMs,
    pauses: run.pauses,
    waited: run.waited,
    bound: run.bound,
    remembered: run.remembered,
    debts: run.debts,
    deadHosts: Object.fromEntries(run.deadHosts),
    open: Object.fromEntries(run.open),
    issued: Object.fromEntries(run.issued),
    marks: Object.fromEntries(run.marks),
    achieved: Object.fromEntries(run.achieved),
    overridden: run.plan.overridden,
    goesOnWithout: overriddenOn(null),
    goesOnWithoutOn: Object.fromEntries(run.cluster.nodes.map(({ name }) => [name, overriddenOn(name)])),
    phases: run.phases.map((phase) => ({
      name: phase.plan.name,
      kind: issuesCommands(phase.plan) ? "act" : "check",
      state: phase.state,
      nodes: phase.plan.nodes,
      already: phase.plan.already,
      steps: Object.fromEntries(phase.steps),
      values: phase.values,
      held: Object.fromEntries(phase.held),
      remedies: phase.remedies,
      beganAtMs: phase.beganAtMs,
      endedAtMs: phase.endedAtMs,
    })),
  };
  return JSON.parse(JSON.stringify(state));
}
