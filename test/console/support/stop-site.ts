/** An in-memory AtScale cluster of any size, whose stop advances as far as a test says. */
import type { RunEventBody } from "../../../controller/cluster/run/model/run-events.ts";
import { FakeOffice, fleetOf, planned, record, runOf } from "../../controller/api/fake-orchestrator.ts";
import { atscale, clusterOf, FIVE_NODES, Unseen, upNode, upWorld, type World } from "../../support/atscale-sight.ts";

export const RUN = "bi-prod.42";
export const ERROR = "ERROR: the engine did not stop";
export const UNSEEN = { services: new Unseen("no answer", "unknown") };

const nameCommand = (node: string): string => `${RUN}/1/${node}/stop/1`;

/** Beyond the five nodes of bi-prod it has the query engines q-1, q-2 … */
export class StopSite extends FakeOffice {
  constructor(size = 5) {
    super();
    const more = Array.from({ length: size - 5 }, (_, i) => `q-${i + 1}`);
    const text = FIVE_NODES + more.map((node) => `  ${node}: { roles: [query-engine] }\n`).join("");
    this.known = [{ cluster: clusterOf(text), definition: atscale, text, version: 1, warning: "", behind: [] }];
    this.observe({ ...upWorld(), ...Object.fromEntries(more.map((node) => [node, upNode("query-engine")])) });
  }

  /** Replaces what is seen of these nodes. */
  observe(nodes: World): void {
    this.world = { ...this.world, ...nodes };
    const stored = this.observations.observations;
    for (const [key, { observation }] of stored) if (observation.node in nodes) stored.delete(key);
    fleetOf(nodes, {}, this.observations);
    this.change();
  }

  /** Begins a stop, up to the command on this query engine. */
  beginStop(node: string): void {
    const { cluster } = this.cluster("bi-prod");
    const plan = planned("stop", this.world, {}, cluster);
    const others = plan.phases[1]?.nodes.filter((one) => one !== node) ?? [];
    const events: RunEventBody[] = [
      { type: "phase-began", phase: 0, nodes: [], bound: null },
      { type: "phase-ended", phase: 0, token: 1 },
      { type: "phase-began", phase: 1, nodes: [node, ...others], bound: null },
      { type: "command-issued", id: nameCommand(node), phase: 1, node, action: "stop", attempt: 1 },
    ];
    this.records = [record(runOf(plan, events, RUN, cluster))];
    this.change();
  }

  failStop(node: string, advice = "Look at the engine"): void {
    const tail = [...Array.from({ length: 19 }, (_, i) => `attempt ${i + 1} of 19`), ERROR];
    const ended = { outcome: "exited", code: 1 } as const;
    const reason = `the command on ${node} exited with 1. The command says: ${ERROR}. ${advice}`;
    this.happen(RUN, { type: "command-ended", id: nameCommand(node), ended, tail, token: 1 });
    this.happen(RUN, { type: "paused", rule: "command-failed", reason, node, seen: null }, `Paused: ${reason}`);
  }
}
