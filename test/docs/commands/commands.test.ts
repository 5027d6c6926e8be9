/** The references list what the agent's own code runs. `UPDATE_GOLDEN=1` writes that list again from the source, for review. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { PROTOCOLS } from "../../../agent/probes/listing-servers.ts";
import { inspections } from "../../../shared/inspection/bundled-inspections.ts";
import { programs } from "../../../shared/products/bundled-programs.ts";
import { files, ROOT, read } from "../../architecture/source-files.ts";
import { loadModule } from "./source-scopes.ts";
import { listOutletCalls, traceCommands } from "./trace-commands.ts";

const LIST = "docs/internals/commands.yaml";
const HEADING =
  "# What the agent's own code runs, for `muster docs reference/PRODUCT`. test/docs/commands/commands.test.ts writes it.\n";

const ofProducts = [
  ...Object.keys(inspections)
    .sort()
    .map((name) => {
      const file = `shared/products/${name.replace("/", "/inspections/")}.ts`;
      return { name: `inspect ${name}`, ...traceCommands(file, "inspect") };
    }),
  ...Object.keys(programs)
    .sort()
    .flatMap((product) => {
      const file = `shared/products/${product}/program.ts`;
      const verbs = new Set(read(file).match(/(?<=(?:case|verb [!=]==) ")[\w-]+/g));
      return [...verbs].map((verb) => ({ name: `call ${product} ${verb}`, ...traceCommands(file, "run", verb) }));
    }),
];

/** Without the calls that only pass on another's command. A script of several lines is listed once, with its last arguments. */
function traceAgent(file: string, name: string): string[] {
  const lines = [...traceCommands(file, name).lines].filter((line) => !/^(\{\w+\} ?)*$/.test(line));
  return [...new Map(lines.map((line) => [line.replace(/\n.*$/, ""), line])).values()];
}

test("the list of commands matches the source", () => {
  const tools = traceAgent("agent/host/inspected-host.ts", "withInspectedHost");
  const commands = {
    tools,
    needs: traceAgent("agent/probes/kinds/needs.ts", "needsProbe").filter((line) => !tools.includes(line)),
    errors: traceAgent("agent/probes/kinds/errors.ts", "errorsProbe"),
    ...Object.fromEntries(
      Object.keys(PROTOCOLS).map((name) => [
        `confirmedBy ${name}`,
        traceAgent("agent/probes/listing-servers.ts", `PROTOCOLS.${name}`),
      ]),
    ),
    ...Object.fromEntries(ofProducts.map(({ name, lines }) => [name, [...lines]])),
  };
  const text = HEADING + stringify(commands, { lineWidth: 0 });
  if (process.env.UPDATE_GOLDEN === "1") writeFileSync(join(ROOT, LIST), text);
  expect(read(LIST), "run this test with UPDATE_GOLDEN=1, and read the diff").toBe(text);
});

const sources = files.filter((file) => /^shared\/(inspection|products\/\w+)\/.*\.ts$/.test(file));

test("every place at which a product's code runs or sends something is in that list", () => {
  const reached = new Set(ofProducts.flatMap(({ calls }) => [...calls]));
  const missed = sources
    .filter((file) => file !== "shared/inspection/ask-socket.ts")
    .flatMap((file) =>
      listOutletCalls(loadModule(file).node).flatMap((call) =>
        reached.has(call) ? [] : `${file}: ${read(file).slice(call.start, call.end)}`,
      ),
    );
  expect(missed).toEqual([]);
  expect(reached.size).toBeGreaterThan(40);
});

test("a product's code has no other way to start a program or send a request", () => {
  expect(
    sources.filter((file) => /"node:(child_process|https?)"|\bfetch\(|\bexeca(Command|Node)/.test(read(file))),
  ).toEqual([]);
});
