/** Checks the faults of a rehearsal against the product's simulator, and lists them. */

import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import type { Problem } from "../../../shared/errors.ts";
import { loadProducts } from "../../../shared/products/load-products.ts";
import { HOST_FAULTS } from "../../rehearsal/simulator/calls/host-commands.ts";
import { ANY_PRODUCT, hasOwnSimulator, type Simulator, simulatorOf } from "../../rehearsal/simulators.ts";
import { SITE_FAULT } from "../../rehearsal/site-checks.ts";
import type { PlacedNode } from "../../rehearsal/staged-faults.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import type { Settings } from "../context/settings.ts";
import type { Terminal } from "../context/terminal.ts";
import { wrap, wrapUnder } from "../output/text/wrap.ts";

const COMMAND_LINE = { file: "(command line)", line: 0 };

interface WithNodes {
  readonly nodes: readonly PlacedNode[];
}

/** One problem for each fault that the simulator does not know. */
export function faultProblems(simulator: Simulator, { nodes }: WithNodes, faults: readonly string[]): Problem[] {
  const names = nodes.map((node) => node.name);
  const unknown = faults.filter((text) => simulator.parseFault(text, names) === null);
  return unknown.map((text) => ({
    ...COMMAND_LINE,
    message: `"${text}" is not a fault of this simulator`,
    fix: `write NODE:FAULT; NODE: ${names.join(", ")}, or * for all; FAULT: ${Object.keys(simulator.faults).join(", ")}`,
  }));
}

/** The first cluster on a host plays the host's own commands. Throws UsageError. */
export function checkHostFault(fault: string, clusters: readonly WithNodes[]): void {
  const [name = "", kind = ""] = fault.split(":");
  if (!Object.hasOwn(HOST_FAULTS, kind) || kind === SITE_FAULT) return;
  for (const { host } of clusters.flatMap(({ nodes }) => nodes.filter((node) => node.name === name))) {
    const local = clusters.map(({ nodes }) => nodes.flatMap((node) => (node.host === host ? node.name : [])));
    const playing = local.find((some) => some.length > 0) ?? [];
    if (!playing.includes(name))
      throw new UsageError(`several clusters share the host of ${name}`, `write: --fault ${playing[0]}:${kind}`);
  }
}

const HOW_TO_CLEAR =
  "To practise a repair, clear the fault and then continue the run. A pause or a refused plan offers that as the choice c. " +
  "From another terminal, or beside the web console, set the MUSTER_CONTROLLER that the rehearsal prints, and clear or give a fault:";

/** `--fault list`: lists the faults of this product's simulator, or of all. The JSON document always has all, by product. */
export async function listFaults(
  terminal: Terminal,
  output: Settings["output"],
  products: readonly string[],
): Promise<number> {
  if (output === "json") {
    const document = Object.fromEntries((await simulators()).map((one) => [one.product, one.faults]));
    terminal.out(JSON.stringify({ faults: document }, null, 2));
    return EXIT.done;
  }
  const { width } = terminal.style();
  const blocks = [
    faultList(
      products.length === 0 ? await simulators() : await Promise.all([...new Set(products)].map(simulatorOf)),
      width,
    ),
    [...wrap(HOW_TO_CLEAR, width), "  muster rehearse --clear NODE:FAULT", "  muster rehearse --fault NODE:FAULT"].join(
      "\n",
    ),
    ...(products.length === 0 ? ["Add -f FILE to list only the faults of that cluster's product."] : []),
  ];
  terminal.out(blocks.join("\n\n"));
  return EXIT.done;
}

/** The faults of hosts are the same in every simulator, and are listed once. */
export function faultList(listed: readonly Simulator[], width: number): string {
  const blocks = listed.map(({ product, faults }) => {
    const simulated = product === ANY_PRODUCT ? "the generic simulator" : `the simulated ${product}`;
    const own = Object.entries(faults).filter(([name]) => !Object.hasOwn(HOST_FAULTS, name));
    return renderFaults(`Faults of ${simulated}, as --fault NODE:FAULT (NODE may be *):`, own, width);
  });
  const ofHosts = renderFaults("Faults of a node's host, in every product:", Object.entries(HOST_FAULTS), width);
  return [...blocks, ofHosts].join("\n\n");
}

function renderFaults(heading: string, faults: readonly [name: string, does: string][], width: number): string {
  const widest = Math.max(...faults.map(([name]) => written(name).length));
  const lines = faults.flatMap(([name, does]) => wrapUnder(`  ${written(name).padEnd(widest)}  `, does, width));
  return [heading, ...lines].join("\n");
}

const written = (name: string) => (name.endsWith("=") ? `${name}N` : name);

async function simulators(): Promise<Simulator[]> {
  const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
  return await Promise.all([...[...definitions.keys()].filter(hasOwnSimulator), ANY_PRODUCT].map(simulatorOf));
}
