/** The largest values of fields that have a structure of their own, which a text of x's would not reach. */
import { randomBytes } from "node:crypto";
import { LIMITS } from "../../../shared/limits.ts";
import { type LargeValue, listNames } from "./large-requests.ts";

export const LARGE_CLUSTER = "large";

const { bytes, tokens, resolved } = LIMITS.appliedFile;

/** Every node is on one of these hosts, so that the controller calls no other. `withMistakes`: also files that are refused. */
export function listClusterFiles(hosts: readonly string[], withMistakes: boolean): LargeValue[] {
  const write = (count: number, more = "", head = ""): string => {
    const nodes = Array.from({ length: count }, (_, i) => {
      const role = i === 0 ? "master-aggregator" : "leaf";
      const keys = `host: ${hosts[i % hosts.length]}, id: ${randomBytes(20).toString("hex")}, port: ${3306 + (i % 5000)}`;
      return `  n${i}: { roles: [${role}], ${keys}${more} }\n`;
    });
    return `${head}cluster: ${LARGE_CLUSTER}\nproduct: singlestore\nnodes:\n${nodes.join("")}`;
  };
  // The journal takes a file only if it has under 1 MB when compressed.
  const fill = (text: string, randomCharacters: number): string =>
    `${text}# ${randomBytes(randomCharacters * 0.75).toString("base64")}`.slice(0, bytes).padEnd(bytes, "x");
  const most = resolved.entries;
  const anchors = ["x-0: &a0 [a, a, a, a, a, a, a, a, a, a]"];
  for (let i = 1; i < 5; i += 1) anchors.push(`x-${i}: &a${i} [${Array(10).fill(`*a${i - 1}`)}]`);
  const mistakes: LargeValue[] = [
    ["most nodes, each with wrong options", true, () => write(most, ", options: { rot: 1, usr: 1 }")],
    ["most nodes, each with an unknown key", true, () => write(most, ", colour: red")],
    ["most nodes, a wrong role and a no-break space", true, () => write(most, "", "#\u00a0\n").replace("[leaf", "[l")],
    ["most nodes and a cycle", true, () => write(most, "", `needs: [${LARGE_CLUSTER}]\n`)],
    ["most tokens", true, () => `${write(3)}options: { root: [${Array(Math.floor(tokens / 3) - 100).fill("a")}] }`],
    ["most keys", true, () => `${write(3)}${listNames(tokens / 7).join(":\n")}:\n`],
    ["aliases of aliases", true, () => `${anchors.join("\n")}\n${write(3)}options: { a: *a4, b: *a4 }`],
  ];
  return [
    ["most nodes", true, () => write(most)],
    ["most nodes and bytes", true, () => fill(write(most), 600_000)],
    ...(withMistakes ? [...mistakes, ["most random bytes", true, () => fill(write(most), bytes)] as const] : []),
    ["ten times the nodes", false, () => write(10 * most)],
  ];
}

const writeOptions = (count: number): string =>
  JSON.stringify(Object.fromEntries(listNames(count, 100).map((name) => [name, name])));

export const OPTIONS_JSON: readonly LargeValue[] = [
  ["most options", true, () => writeOptions(LIMITS.names)],
  ["ten times the options", false, () => writeOptions(10 * LIMITS.names)],
];

const listChain = (count: number, needs: number): object[] =>
  Array.from({ length: count }, (_, i) => ({
    name: i === 0 ? "first" : `c${i}`,
    needs: Array.from({ length: needs }, (_, j) => `c${i + j + 1}`),
  }));

/** The previewed cluster needs `first`. */
export const NEEDS_TOGETHER: readonly LargeValue[] = [
  ["the longest chain", true, () => listChain(LIMITS.folderEntries, 2)],
  ["the most needs", true, () => listChain(Math.floor(LIMITS.requestValues / (LIMITS.needs + 3)), LIMITS.needs)],
  ["ten times the chain", false, () => listChain(10 * LIMITS.folderEntries, 2)],
  ["ten times the needs", false, () => listChain(450, LIMITS.needs)],
];
