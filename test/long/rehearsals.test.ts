/**
 * Rehearses every procedure of every product with real processes, for cluster files of many shapes. Judged by the simulators' own harm log.
 */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";

const DONE = 0;
const REFUSED = 3;

interface Shape {
  readonly product: string;
  /** Node to its declaration. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly options?: string;
  readonly refused?: readonly string[];
}

const of = (role: string, ...names: string[]) => Object.fromEntries(names.map((name) => [name, `roles: [${role}]`]));

const SHAPES: Readonly<Record<string, Shape>> = {
  "AtScale with one engine": { product: "atscale", nodes: { ...of("coordinator", "c1"), ...of("engine", "e1") } },
  "AtScale with a replica": { product: "atscale", nodes: { ...of("coordinator", "c1"), ...of("engine", "e1", "e2") } },
  "Ocient with one administrator and no loader": {
    product: "ocient",
    nodes: { ...of("administrator", "a1"), ...of("sql", "s1"), ...of("foundation", "f1") },
    refused: ["roll"],
  },
  "Ocient with five administrators": {
    product: "ocient",
    nodes: {
      ...{ ...of("administrator", "a1", "a2", "a3", "a4", "a5"), ...of("sql", "s1", "s2") },
      ...{ ...of("foundation", "f1", "f2"), ...of("loader", "l1") },
    },
  },
  "Ocient with two roles on one node": {
    product: "ocient",
    nodes: { ...of("administrator, sql", "as1"), ...of("foundation", "f1", "f2"), ...of("loader", "l1") },
    refused: ["roll"],
  },
  "SingleStore with one aggregator": {
    product: "singlestore",
    nodes: { ...of("master-aggregator", "m1"), ...of("leaf", "l1", "l2") },
    refused: ["roll"],
  },
  "SingleStore with redundancy": {
    product: "singlestore",
    nodes: {
      ...{ ...of("master-aggregator", "m1"), ...of("child-aggregator", "c1", "c2") },
      ...of("leaf", "l1", "l2", "l3", "l4"),
    },
    options: "redundancy: 2",
  },
};

/** AtScale documents no rolling procedure. */
const verbsOf = ({ product }: Shape) => [
  "stop",
  "start",
  "restart",
  "patch",
  "stop --power-off",
  "start --power-on",
  ...(product === "atscale" ? [] : ["roll"]),
];

describe.each(Object.entries(SHAPES))("%s", (_, shape) => {
  test.each(verbsOf(shape))("%s causes no harm", { timeout: 600_000 }, async (verb) => {
    const dir = await mkdtemp(join(tmpdir(), "muster-rehearsals-"));
    try {
      const file = join(dir, "cluster.yaml");
      const lines = Object.entries(shape.nodes).map(([name, declared]) => `  ${name}: { ${declared} }`);
      const head = `cluster: lab\nproduct: ${shape.product}\nnodes:\n${lines.join("\n")}\n`;
      await writeFile(file, `${head}${shape.options ? `options: { ${shape.options} }\n` : ""}`);
      const args = [
        neededProgram("controller/cli/main.ts"),
        "rehearse",
        ...verb.split(" "),
        "-f",
        file,
        "--speed",
        "60",
        "-o",
        "json",
      ];
      const { exitCode, stdout } = await execa(process.execPath, args, { reject: false, env: { TMPDIR: dir } });
      const told = JSON.parse(stdout) as { result: string; harm: unknown[]; commands: { command: string }[] };
      expect(told.harm).toEqual([]);
      expect(exitCode, stdout).toBe(shape.refused?.includes(verb) ? REFUSED : DONE);
      expect(told.commands.length > 0).toBe(exitCode === DONE);
      const switched = told.commands.filter(({ command }) => verb.endsWith(`--${command}`));
      expect(switched).toHaveLength(verb.includes("--power") ? lines.length : 0);
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
  });
});

test.each(["restart", "roll", "patch"])("%s behind proxies logs no error", { timeout: 600_000 }, async (verb) => {
  const file = join(import.meta.dirname, "../../docs/examples/pg-behind-proxies.yaml");
  const args = [neededProgram("controller/cli/main.ts"), "rehearse", verb, "-f", file, "--speed", "60", "-o", "json"];
  const { stdout, stderr } = await execa(process.execPath, args);
  expect(JSON.parse(stdout).harm).toEqual([]);
  expect(stderr).not.toContain('"level":"error"');
});

test.for([
  ["bi-prod", "restart", "--manual"],
  ["wh-prod", "stop", "--manual"],
  ["pg-behind-proxies", "roll", "--step"],
])("%s: a %s can be rehearsed with %s", { timeout: 600_000 }, async ([name, verb = "", flag = ""]) => {
  const file = join(import.meta.dirname, `../../docs/examples/${name}.yaml`);
  const args = [neededProgram("controller/cli/main.ts"), "rehearse", verb, flag, "-f", file, "--speed", "60"];
  const { result, harm, commands } = JSON.parse((await execa(process.execPath, [...args, "-o", "json"])).stdout);
  expect({ result, harm }).toEqual({ result: "done", harm: [] });
  expect(commands).not.toEqual([]);
});
