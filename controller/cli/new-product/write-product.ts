/** Writes the two files of a new product, once they are known to be valid. Never replaces a file. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import { InputError } from "../../../shared/errors.ts";
import type { Answers, NodeAnswer } from "./answers.ts";
import { definitionText } from "./definition-text.ts";
import { flow } from "./yaml-text.ts";

export interface Written {
  readonly product: string;
  /** The definition, where a rehearsal of the cluster file finds it. */
  readonly definition: string;
  readonly cluster: string;
}

/** Throws InputError with every problem; then nothing was written. */
export function writeProduct(answers: Answers, folder: string): Written {
  const name = `my-${answers.product}`;
  const definition = join(folder, "products", answers.product, "product.yaml");
  const cluster = join(folder, `${name}.yaml`);
  const taken = [definition, cluster].filter((file) => existsSync(file));
  if (taken.length > 0)
    throw new InputError(
      taken.map((file) => ({
        file,
        line: 0,
        message: "it exists already",
        fix: "move it away, or choose another --in",
      })),
    );
  const text = definitionText(answers, definition);
  const read = readDefinition(definition, text);
  const nodes = clusterText(answers, name);
  readCluster(cluster, nodes, new Map([[read.product, read]]));
  mkdirSync(dirname(definition), { recursive: true });
  // Somebody may have written one meanwhile.
  writeFileSync(definition, text, { flag: "wx" });
  writeFileSync(cluster, nodes, { flag: "wx" });
  return { product: answers.product, definition, cluster };
}

/** The cluster file that `muster product new` writes beside the definition. Pure. */
function clusterText(answers: Answers, cluster: string): string {
  const { product, nodes, port } = answers;
  // Every node needs what a command of the definition reads.
  const reads = (name: string) => JSON.stringify(answers).includes(`{${name}}`);
  const searchesPort = [answers.well?.shows, answers.leads?.shows, answers.copyShows].join().includes("{port}");
  const keys = ({ name, host, id, port: own }: NodeAnswer, i: number) => [
    "roles: [member]",
    ...(host === null ? [] : [`host: ${flow(host)}`]),
    ...(id !== null || reads("id") ? [`id: "${id ?? i + 1}"`] : []),
    ...(own === null && !searchesPort ? [] : [`port: ${own ?? port}`]),
    ...(reads("member") ? [`member: ${flow(name)}`] : []),
  ];
  return `# The nodes of one ${product} cluster.
#   muster rehearse restart -f ${cluster}.yaml     the whole order against simulated nodes; nothing real is touched
cluster: ${cluster}
product: ${product}
nodes:
${nodes.map((node, i) => `  ${flow(node.name)}: { ${keys(node, i).join(", ")} }`).join("\n")}
# Options of the definition that are different here:
# options: { port: ${port} }
`;
}
