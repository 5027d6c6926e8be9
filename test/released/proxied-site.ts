/** The simulated cluster behind proxies whose journal a release has recorded. See test/fixtures/released/README.md. */
import { join } from "node:path";
import { encodePlan } from "../../controller/cluster/codec/stored-plan.ts";
import type { Orchestrator } from "../../controller/server/orchestrator.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { type Flaws, sound } from "../simulation/bugs/flaws.ts";
import { PatchDesk } from "../simulation/cases/patch-desk.ts";
import { dice } from "../simulation/kernel/dice.ts";
import { buildGenericScene } from "../simulation/products/any-product.ts";
import { addProxies } from "../simulation/proxies/add-proxies.ts";
import { Stage } from "../simulation/stage.ts";
import type { Recording } from "./order-site.ts";

export const PROXIED_RECORDING = join(import.meta.dirname, "../fixtures/released/d380e60-proxies.json.br");

export interface ProxiedRecording extends Pick<Recording, "streams"> {
  /** The text of the cluster's definition, as rehearsals rewrite it. */
  readonly definition: string;
  /** By product: the digests of the proxies' definitions. */
  readonly proxies: Record<string, string>;
  readonly drained: readonly string[];
  readonly known: object;
}

const CLUSTER = `cluster: db
product: patroni
autostart: true
nodes:
  a: { roles: [member], member: a, options: { config: /etc/patroni/a.yml } }
  b: { roles: [member], member: b }
  c: { roles: [member], member: c }
`;

export function openProxiedSite(definition: Definition, otherProducts: readonly Definition[], flaws: Flaws = sound) {
  const plain = buildGenericScene(definition, CLUSTER, dice(1), "roll", 3);
  const model = { name: definition.product, definition, draw: () => plain, measured: plain };
  const { scene, getProxies } = addProxies(model, plain);
  const stage = new Stage({ model, scene, otherProducts, dice: dice(1), controllers: 1, flaws });
  return { stage, desk: new PatchDesk(stage), proxies: getProxies() };
}

/** What a controller knows from the journal, as JSON. */
export async function describeKnown(office: Orchestrator): Promise<object> {
  const { cluster, version } = office.cluster("db");
  const runs = [];
  for (const id of ["db.1", "db.2", "db.3"]) {
    const { plan, status, who, reason } = (await office.run(id)).run;
    runs.push({ id, plan: encodePlan(plan), life: status, who, reason });
  }
  const { debts } = office.readClusterRecord("db");
  const autostart = office.autostart.describe("db");
  return JSON.parse(JSON.stringify({ cluster, version, runs, debts, autostart, results: office.results("db") }));
}
