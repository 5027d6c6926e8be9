/** The cluster file that `muster product new` writes beside the definition. Pure. */
import type { Answers, NodeAnswer } from "./answers.ts";
import { flow } from "./yaml-text.ts";

export function clusterText(answers: Answers, cluster: string): string {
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
