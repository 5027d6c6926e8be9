/**
 * The deliberate bugs by name: each breaks one mechanism from outside, by wrapping an injected dependency. The simulation must detect all.
 */

import type { Fence } from "../../../agent/commands/fence.ts";
import type { SeenProcess } from "../../../agent/probes/process-summary.ts";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { Decision, Effect, UnstampedEvent } from "../../../controller/cluster/run/base/decision.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import type { Run } from "../../../controller/cluster/run/model/run.ts";
import type { Agents, WireCommand } from "../../../controller/runtime/agents/agents.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Observation } from "../../../shared/state/observation.ts";
import { type AgentFlaws, type ControllerFlaws, type Flaws, sound, soundController } from "./flaws.ts";

export const bugs: Readonly<Record<string, Flaws>> = {
  "skip-the-fence": inAgent({
    fence: (fence) => patched(fence, { check: async () => undefined, assertCurrent: () => undefined }),
  }),
  "forget-the-fence": inAgent({ fence: forgetful }),
  "forget-tombstones": inAgent({ ledger: (ledger) => patched(ledger, { writeTombstone: async () => undefined }) }),
  "lie-about-fsync": { ...sound, honestDisks: false },
  "draw-ids-at-random": inController(() => ({ agents: drawingIds })),
  "rerun-on-unknown": inController(() => ({
    agents: (agents) =>
      outcomes(agents, (told) => (["UNKNOWN", "INTERRUPTED", "RUNNING"].includes(told) ? "VOID" : told)),
  })),
  "take-unreachable-for-void": inController(() => ({ agents: silenceIsVoid })),
  "open-on-untokened-looks": inController(() => ({ observation: trusting(() => true) })),
  "trust-retained-looks": inController(() => ({
    observation: (observation) => ({
      observation: { ...observation, token: Number.MAX_SAFE_INTEGER },
      retained: false,
    }),
  })),
  "search-the-text-for-people": inController(() => ({
    observation: (observation, retained) => ({ observation: foundByText(observation), retained }),
  })),
  "start-the-oldest-copy-first": inController(() => ({
    observation: (observation, retained) => ({ observation: withOldestNewest(observation), retained }),
  })),
  // A remembered or named node wins unless it is known to be behind.
  "trust-an-unread-copy": inController(() => ({ office: waivingCopyRules, think: decideWithoutCopyRules })),
  "check-copies-only-in-the-plan": inController(() => ({ think: decideWithoutCopyRules })),
  "compare-host-clocks": inController(comparingClocks),
  "resume-without-looking": inController(() => ({
    think: thinking(
      (decision) => decision,
      (run) => ({ ...run, reverify: false, watermark: run.reverify ? 0 : run.watermark }),
    ),
  })),
  "resume-without-settling": inController(() => ({ think: thinking((decision) => decision, settled) })),
  "drop-debts-on-abort": inController(() => ({ think: thinking(droppingDebts) })),
  "record-no-debt": inController(() => ({
    think: thinking((decision) => without(decision, (event) => event.type === "debt-owed")),
  })),
  "pay-no-heed-to-already": inController(() => ({
    think: thinking((decision, run) => mapped(decision, (event) => issuedAgain(event, run))),
  })),
  "issue-while-paused": inController(() => ({
    think: thinking(
      (decision) => decision,
      (run) => (run.status.is === "paused" ? { ...run, status: { is: "running" }, reverify: false } : run),
    ),
  })),
  "believe-the-exit-code": inController(() => ({ think: thinking(believing) })),
  "count-the-quorum-on-the-living": inController(() => ({
    think: (run, input) => decide(run, { ...input, definition: countingTheLiving(input.definition) }),
  })),
  "journal-after-the-effect": inController(journallingLate),
};

const forgetting = (option: "manual" | "step"): Flaws =>
  inController(() => ({
    think: (run, input) => decide({ ...run, options: run.options && { ...run.options, [option]: false } }, input),
  }));

/** Those that only manual and stepwise runs show. */
export const attendedBugs = { "send-in-a-manual-run": forgetting("manual"), "skip-the-go-ahead": forgetting("step") };

/** Those that only drains and patches show. */
export const nightBugs: Readonly<Record<string, Flaws>> = {
  "admit-a-second-drain": inController(() => ({ office: waivingQuorums })),
  "drain-the-needed-first": inController(() => ({ office: reversingNeeds })),
  "begin-outside-the-window": inController(() => ({ office: forgettingWindows })),
  "ignore-clock-changes": inController(() => ({
    office: (office) =>
      patched(office, {
        apply: (file, text, who) => office.apply(file, text.replace("Europe/Berlin", "Etc/GMT-1"), who),
      }),
  })),
};

/** A drain does not count the nodes that are left. */
const waivingQuorums: ControllerFlaws["office"] = (office) => {
  const { jobs } = office;
  const [plan, start] = [jobs.plan.bind(jobs), jobs.start.bind(jobs)];
  const floors = office.products().flatMap(({ requirements }) => Object.keys(requirements));
  const waive = (verb: string, options: PlanOptions): PlanOptions =>
    verb === "drain" ? { ...options, overrides: [...options.overrides, ...floors] } : options;
  jobs.plan = (clusters, verb, options, ...rest) => plan(clusters, verb, waive(verb, options), ...rest);
  jobs.start = (request) => start({ ...request, pin: "", options: waive(request.verb, request.options) });
  return office;
};

/** Takes the store for the cluster that needs the database. */
const reversingNeeds: ControllerFlaws["office"] = (office) =>
  patched(office, {
    apply: (file, text, who) =>
      office.apply(
        file,
        text.startsWith("cluster: store") ? `${text}needs: [db]\n` : text.replace(/needs: .*\n/, ""),
        who,
      ),
  });

/** Windows count only until the first host is drained. */
const forgettingWindows: ControllerFlaws["office"] = (office) => {
  office.onChange(() => {
    if (office.drainedHosts().size > 0)
      for (const { cluster } of office.clusters()) Object.assign(cluster, { windows: undefined });
  });
  return office;
};

const COPY_RULES = ["leader-unread", "leader-foreign", "leader-outdated"];

const waivingCopyRules: ControllerFlaws["office"] = (office) =>
  patched(office, {
    start: ({ options, ...request }) => {
      const overrides = [...options.overrides, ...(request.verb === "start" ? COPY_RULES : [])];
      return office.start({ ...request, pin: "", options: { ...options, overrides } });
    },
  });

const decideWithoutCopyRules: Think = (run, input) => {
  const waived = COPY_RULES.map((rule) => ({ rule, node: null, wasNeeded: true }));
  return decide({ ...run, overrides: [...run.overrides, ...waived] }, input);
};

/** Reverses the timelines in the control files. */
function withOldestNewest(observation: Observation): Observation {
  const { probe, yields } = observation;
  if (probe !== "controldata" || yields.result !== "seen") return observation;
  const value = yields.value as { timeline: number };
  return { ...observation, yields: { ...yields, value: { ...value, timeline: 1 / value.timeline } } };
}

const living = new WeakMap<Definition, Definition>();

/** Counts a majority of the running nodes instead of the declared ones, so that a single ready node is enough. */
function countingTheLiving(definition: Definition): Definition {
  const known = living.get(definition);
  if (known) return known;
  const requirements = Object.entries(definition.requirements).map(([name, requirement]) => [
    name,
    requirement.enough === "majority" ? { ...requirement, enough: 1 } : requirement,
  ]);
  const changed = { ...definition, requirements: Object.fromEntries(requirements) };
  living.set(definition, changed);
  return changed;
}

function inAgent(flaw: Partial<AgentFlaws>): Flaws {
  return { ...sound, agent: { ...sound.agent, ...flaw } };
}

export function inController(flaw: () => Partial<ControllerFlaws>): Flaws {
  return { ...sound, controller: () => ({ ...soundController, ...flaw() }) };
}

/** The same object, except for these methods. */
export function patched<T extends object>(whole: T, part: Partial<T>): T {
  return new Proxy(whole, {
    get: (target, name) => {
      const replaced = Reflect.get(part, name) as unknown;
      if (replaced !== undefined) return replaced;
      const value = Reflect.get(target, name) as unknown;
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

/** Only what this agent process received counts. */
function forgetful(fence: Fence): Fence {
  let highest = 0;
  return patched(fence, {
    check: async (token) => {
      highest = Math.max(highest, token?.epoch ?? 0);
    },
    assertCurrent: (token) => {
      if (token.epoch < highest) fence.assertCurrent(token);
    },
  });
}

type Think = typeof decide;

/** Passes a changed run to `decide`, and changes its result. */
function thinking(after: (decision: Decision, run: Run) => Decision, before: (run: Run) => Run = (run) => run): Think {
  return (run, input) => after(decide(before(run), input), run);
}

function mapped(decision: Decision, change: (event: UnstampedEvent) => UnstampedEvent): Decision {
  const effects = decision.effects.map(
    (intent): Effect => (intent.do === "append" ? { do: "append", event: change(intent.event) } : intent),
  );
  return { ...decision, effects };
}

function without(decision: Decision, gone: (event: UnstampedEvent) => boolean): Decision {
  return { ...decision, effects: decision.effects.filter((intent) => intent.do !== "append" || !gone(intent.event)) };
}

/** Each attempt has its own id, and only the newest one is settled. */
function drawingIds(agents: Agents): Agents {
  const drawn = new Map<string, string>();
  const last = (id: string) => drawn.get(id) ?? id;
  return {
    ...agents,
    execute: async (host, order) => {
      const id = order.id.replace(/\d+$/, () => String(1_000 + drawn.size));
      drawn.set(order.id, id);
      return { ...(await agents.execute(host, { ...order, id })), id: order.id };
    },
    resolveCommands: async (host, ids) =>
      (await agents.resolveCommands(host, ids.map(last))).map((told, i) => ({ ...told, id: ids[i] ?? told.id })),
    watch: (host, id, offset, signal) => agents.watch(host, last(id), offset, signal),
  };
}

function issuedAgain(event: UnstampedEvent, run: Run): UnstampedEvent {
  const plan = event.type === "step-already" ? run.phases[event.phase]?.plan : undefined;
  if (event.type !== "step-already" || !plan) return event;
  const { phase, node } = event;
  return {
    type: "command-issued",
    id: `${run.id}/${phase}/${node}/${plan.action}/1`,
    phase,
    node,
    action: plan.action,
    attempt: 1,
  };
}

function outcomes(agents: Agents, change: (told: WireCommand["outcome"]) => WireCommand["outcome"]): Agents {
  return forgettingVoid(agents, async (host, ids) =>
    (await agents.resolveCommands(host, ids)).map((one) => ({ ...one, outcome: change(one.outcome) })),
  );
}

/** Treats an unreachable agent as proof that the command did not run. */
function silenceIsVoid(agents: Agents): Agents {
  const nothing = { outcome: "VOID" as const, exitCode: 0, signal: "", reason: "", code: "" };
  const blank = { ...nothing, startedMs: 0, endedMs: 0, outputBytes: 0, outputCapped: false, boot: "" };
  return forgettingVoid(agents, (host, ids) =>
    agents.resolveCommands(host, ids).catch(() => ids.map((id) => ({ ...blank, id }))),
  );
}

/** A void command is no longer followed. */
function forgettingVoid(agents: Agents, settle: Agents["resolveCommands"]): Agents {
  const done = new Set<string>();
  return {
    ...agents,
    resolveCommands: async (host, ids) => {
      const told = await settle(host, ids);
      for (const { id, outcome } of told) if (outcome === "VOID") done.add(id);
      return told;
    },
    watch: (host, id, offset, signal) => (done.has(id) ? nobody() : agents.watch(host, id, offset, signal)),
  };
}

async function* nobody(): AsyncIterable<never> {}

function trusting(when: (observation: Observation) => boolean): ControllerFlaws["observation"] {
  return (observation, retained) => ({
    observation: when(observation) ? { ...observation, token: Number.MAX_SAFE_INTEGER } : observation,
    retained,
  });
}

/**
 * Identifies a process by the text that is published for people, instead of by the option that the definition names: the text does not have
 * it, and so the process is missing.
 */
function foundByText(observation: Observation): Observation {
  const { probe, yields } = observation;
  if (probe !== "processes" || yields.result === "unknown") return observation;
  const value = yields.value as { readonly processes: readonly Pick<SeenProcess, "shown" | "arguments">[] };
  const processes = value.processes.filter(({ shown, arguments: options = {} }) =>
    Object.values(options).every((option) => option === null || shown.includes(option)),
  );
  return { ...observation, yields: { result: "seen", value: { ...value, processes } } };
}

/** Accepts an observation if its host's clock says that it is not older than the last journalled event. */
function comparingClocks(): Partial<ControllerFlaws> {
  let journalledAtMs = Number.POSITIVE_INFINITY;
  return {
    journal: (journal, { wall }) =>
      patched(journal, {
        append: async (...given: Parameters<typeof journal.append>) => {
          const outcome = await journal.append(...given);
          journalledAtMs = wall();
          return outcome;
        },
      }),
    observation: (observation, retained) =>
      trusting(({ atMs }) => atMs >= journalledAtMs)(observation, retained, NOBODY),
  };
}

const NOBODY = undefined as never;

function settled(run: Run): Run {
  const unsettled = [...run.open.values()].filter((command) => command.unsettled);
  if (unsettled.length === 0) return run;
  // Treats commands as never issued: their steps are ahead again, until another command is issued for them.
  const ids = new Set(unsettled.map(({ id }) => id));
  const phases = run.phases.map((phase) => {
    const steps = new Map(phase.steps);
    for (const [node, step] of steps)
      if (step.is === "open" && ids.has(step.command)) steps.set(node, { is: "ahead", attempt: step.attempt + 1 });
    return { ...phase, steps };
  });
  return { ...run, open: new Map([...run.open].filter(([id]) => !ids.has(id))), phases };
}

function droppingDebts(decision: Decision, run: Run): Decision {
  const ends = decision.effects.some(
    (intent) => intent.do === "append" && intent.event.type === "run-ended" && intent.event.how === "aborted",
  );
  const paid = run.debts.map(({ node, what }): Effect => ({ do: "append", event: { type: "debt-paid", node, what } }));
  return ends ? { ...decision, effects: [...paid, ...decision.effects] } : decision;
}

/** Trusts exit code 0 without checking the state. */
function believing(decision: Decision, run: Run): Decision {
  if (run.status.is !== "running" || run.reverify) return decision;
  for (const [index, phase] of run.phases.entries()) {
    if (phase.state !== "begun") continue;
    for (const [node, step] of phase.steps) {
      if (step.is !== "ended" || step.ended.outcome !== "exited" || step.ended.code !== 0) continue;
      return {
        ...decision,
        effects: [{ do: "append", event: { type: "step-seen", phase: index, node, evidence: "exit code 0" } }],
      };
    }
  }
  return decision;
}

/** Sends the command before recording it. */
function journallingLate(): Partial<ControllerFlaws> {
  return {
    journal: (journal, innards) =>
      patched(journal, {
        append: async (...given: Parameters<typeof journal.append>) => {
          for (const event of given.slice(2) as { type?: string; id?: string; node?: string; action?: string }[]) {
            const { type, id = "", node = "", action = "" } = event;
            if (type === "command-issued") await innards.orders(id, node, action).catch(() => undefined);
          }
          return await journal.append(...given);
        },
      }),
  };
}
