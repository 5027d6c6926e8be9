/** Deliberate bugs that show only where two features meet, or after work was left unfinished. Muster once had each of them. */

import { SAFE_TO_POWER_OFF } from "../../../controller/cluster/plan/hosts-down/host-power.ts";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { TaskChange } from "../../../controller/cluster/plan/unfinished/changes.ts";
import type { Effect } from "../../../controller/cluster/run/base/decision.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { inController, patched } from "./bugs.ts";
import { type Flaws, sound } from "./flaws.ts";

/** Waives every refusal of a plan that one of these rules refuses. */
const waiving = (rules: RegExp): Flaws =>
  inController(() => ({
    office(office) {
      const waive = async (cluster: string, verb: string, options: PlanOptions): Promise<PlanOptions> => {
        const { refused } = await office.plan(cluster, readVerb(verb), options);
        const isWaived = verb !== "start" && refused.some(({ rule }) => rules.test(rule));
        const overrides = isWaived ? refused.flatMap(({ override }) => override ?? []) : [];
        return { ...options, overrides: [...options.overrides, ...overrides] };
      };
      return patched(office, {
        plan: async (cluster, verb, options) => office.plan(cluster, verb, await waive(cluster, verb, options)),
        start: async (request) =>
          office.start({ ...request, pin: "", options: await waive(request.cluster, request.verb, request.options) }),
      });
    },
  }));

/** Two leaders count only while both take writes. */
function forgetStoppedRivals(office: Orchestrator): Orchestrator {
  office.onChange(() => {
    for (const { cluster } of office.clusters()) {
      const { rivalry } = office.readClusterRecord(cluster.name);
      if (rivalry?.kept.length) Object.assign(rivalry, { rivals: [] });
    }
  });
  return office;
}

/** An interrupted task that had the whole cluster leaves no record. */
function forgetUpgrades(office: Orchestrator): Orchestrator {
  office.onChange(() => {
    for (const { cluster } of office.clusters()) {
      const changes = (office.readClusterRecord(cluster.name).changes ?? []) as TaskChange[];
      changes.splice(0, changes.length, ...changes.filter(({ scope }) => scope !== "cluster"));
    }
  });
  return office;
}

/** While a host is drained, the advice knows of no start, and a return is not refused for a node that is down. */
function adviseReturnFirst(office: Orchestrator): Orchestrator {
  const { jobs } = office;
  const [plan, start] = [jobs.plan.bind(jobs), jobs.start.bind(jobs)];
  const waive = (verb: string, options: PlanOptions): PlanOptions =>
    verb === "return" ? { ...options, overrides: ["cannot-finish"] } : options;
  jobs.plan = (clusters, verb, options, ...rest) => plan(clusters, verb, waive(verb, options), ...rest);
  jobs.start = (request) => start({ ...request, pin: "", options: waive(request.verb, request.options) });
  return patched(office, {
    clusters: () =>
      office.clusters().map((known) => {
        const { start: _, ...procedures } = known.definition.procedures;
        const requirements = Object.entries(known.definition.requirements).map(
          ([name, { needsRunning: _, ...rest }]) => [name, rest],
        );
        const definition = { ...known.definition, procedures, requirements: Object.fromEntries(requirements) };
        return office.drainedHosts("").size > 0 ? { ...known, definition } : known;
      }),
  });
}

/** Ocient's roll starts any node without asking for the administrators. */
function rollWithoutQuorum(definition: Definition): Definition {
  const { roll } = definition.procedures;
  if (!roll || !("phases" in roll)) return definition;
  const phases = roll.phases.map((phase) => ({
    ...phase,
    requires: phase.requires.filter((name) => name !== "administrators-ready"),
  }));
  return { ...definition, procedures: { ...definition.procedures, roll: { ...roll, phases } } };
}

/** Whatever the alarm is about, the advice is the resume of a stop or restart that was aborted. */
function adviseLastJob(text: string, office: Orchestrator): string {
  return text.replaceAll(/muster start (\S+)$/gm, (start, cluster: string) => {
    const [last] = office.runs(cluster);
    return last?.left && ["stop", "restart"].includes(last.verb) ? `muster resume ${cluster}` : start;
  });
}

/** Ocient's stop of a Loader's LAT leaves no debt. */
function forgetLat({ actions, ...definition }: Definition): Definition {
  const { owes: _, ...stop } = actions["stop-lat"] as Definition["actions"][string];
  return { ...definition, actions: { ...actions, "stop-lat": stop } };
}

function callEveryStopSafe(effect: Effect): Effect {
  if (effect.do !== "append" || effect.event.type !== "run-ended" || effect.event.how !== "done") return effect;
  return { ...effect, event: { ...effect.event, verdict: SAFE_TO_POWER_OFF, powerObstacles: [] } };
}

export const combinedBugs: Readonly<Record<string, Flaws>> = {
  // A stop with a deadline waits for the task of the run that it has aborted.
  "wait-for-a-task-on-battery": inController(() => ({
    think(run, input) {
      if (run.status.is !== "aborting") return decide(run, input);
      const { leavesCommands: _, ...status } = run.status;
      return decide({ ...run, status }, input);
    },
  })),
  "autostart-a-half-done-upgrade": inController(() => ({ office: forgetUpgrades })),
  "power-off-under-a-neighbours-task": inController(() => ({
    think(run, input) {
      const decision = decide(run, input);
      return run.plan.verb === "stop" ? { ...decision, effects: decision.effects.map(callEveryStopSafe) } : decision;
    },
  })),
  "advise-the-last-job": { ...sound, screen: adviseLastJob },
  "owe-no-lat": { ...sound, definition: forgetLat },
  "start-a-renamed-node": { ...sound, definition: (definition) => ({ ...definition, identity: {} }) },
  "forget-a-stopped-rival": inController(() => ({ office: forgetStoppedRivals })),
  "resume-with-another-command": { ...sound, agent: { ...sound.agent, hidesTasks: true } },
  "undo-under-a-later-change": waiving(/newer-change/),
  "roll-a-stopped-cluster": { ...waiving(/cluster-down|out-of-order/), definition: rollWithoutQuorum },
  "advise-a-return-that-cannot-finish": inController(() => ({ office: adviseReturnFirst })),
};
