/**
 * Prints what scripts, files and other versions can rely on in a checkout, as JSON: `node list-surface.ts CHECKOUT`.
 * It loads that checkout's own code, so it also describes a release.
 */
import { existsSync, globSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import type { Command, Option } from "commander";
import protobuf from "protobufjs";
import { z } from "zod";
import { listKeys, listOutputs } from "./list-outputs.ts";

process.chdir(process.argv[2] ?? ".");
const surface: Record<string, string[]> = {};
const add = (subject: string, items: readonly string[]) => {
  surface[subject] = [...(surface[subject] ?? []), ...items];
};
/** Later paths are where releases had the module. */
const load = (...paths: [string, ...string[]]) => import(resolve(paths.find(existsSync) ?? paths[0]));

const proto = new protobuf.Root().loadSync(globSync("proto/**/*.proto"));
proto.resolveAll();
addProto(proto);
await addPrograms();
await addFiles();
if (["controller/api/http", "controller/http"].some(existsSync)) await addRoutes();
await addRehearsal();
const { EXIT } = await load("controller/cli/context/exit-codes.ts", "controller/cli/shell/exit-codes.ts");
add("exit codes", Object.values(EXIT).map(String));
for (const [line, items] of await listOutputs(proto)) add(`output of ${line}`, items);
process.stdout.write(JSON.stringify(surface), () => process.exit(0));

function addProto(part: protobuf.ReflectionObject): void {
  const subject = `proto ${part.fullName.slice(1)}`;
  if (part instanceof protobuf.Type)
    for (const { name, id, type, repeated, map } of part.fieldsArray)
      add(subject, [`${id}=${name}:${type}${repeated ? "[]" : ""}${map ? "{}" : ""}`]);
  if (part instanceof protobuf.Enum)
    for (const [name, id] of Object.entries(part.values)) add(subject, [`${id}=${name}`]);
  if (part instanceof protobuf.Service)
    for (const { name, requestType, responseType, responseStream } of part.methodsArray)
      add(subject, [`${name}(${requestType}):${responseType}${responseStream ? "[]" : ""}`]);
  if (part instanceof protobuf.Namespace) part.nestedArray.forEach(addProto);
}

/** Each program builds its commands and would then parse: that is where they are read. */
async function addPrograms(): Promise<void> {
  const prototype: Command = createRequire(resolve("package.json"))("commander").Command.prototype;
  const { parseAsync } = prototype;
  prototype.parseAsync = async function (this: Command) {
    addCommand(this, this.name(), []);
    return this;
  };
  for (const main of ["controller/cli/main.ts", "agent/main.ts", "controller/main.ts"]) await load(main);
  prototype.parseAsync = parseAsync;
}

/** Describes what is typed, so `host <word>` with choices and `host add` as a subcommand give the same. */
function addCommand(command: Command, typed: string, inherited: readonly Option[]): void {
  const options = [...inherited, ...command.options];
  const words = command.registeredArguments[0]?.argChoices;
  const rest = command.registeredArguments.slice(words ? 1 : 0);
  const least = rest.filter(({ required }) => required).length;
  const most = rest.at(-1)?.variadic ? 3 : rest.length;
  const counts = [0, 1, 2, 3].filter((count) => count >= least && count <= most).map((count) => `arguments=${count}`);
  for (const word of words ?? [""]) {
    const own = options.filter(({ description }) => {
      const owner = typed === "muster user" ? "add" : words?.find((one) => description.startsWith(`${one}:`));
      return !words || (owner ?? word) === word;
    });
    add(`command ${typed} ${word}`.trim(), [...counts, ...own.flatMap(listSpellings)]);
  }
  for (const sub of command.commands)
    for (const name of [sub.name(), ...sub.aliases()])
      addCommand(sub, `${typed} ${name}`, command.parent ? options : []);
}

function listSpellings({ short, long, required, optional, argChoices = [] }: Option): string[] {
  const forms = [...(required ? [] : [""]), ...(required || optional ? ["="] : [])];
  const flags = [short, long].flatMap((flag) => (flag ? forms.map((form) => flag + form) : []));
  return [...flags, ...argChoices.map((choice) => `${long}=${choice}`)];
}

async function addFiles(): Promise<void> {
  const schemas: Record<string, z.ZodType> = {
    "agent.yaml": (await load("shared/config/agent.ts")).agentConfigSchema,
    "controller.yaml": (await load("shared/config/controller.ts")).controllerConfigSchema,
    "cluster file": (await load("shared/cluster/schema.ts")).clusterFileSchema,
    capture: (await load("controller/cluster/plan/capture-file.ts", "controller/plan/capture-file.ts")).captureSchema,
    definition: (await load("shared/definition/schema.ts", "shared/procedure/schema.ts")).definitionSchema,
  };
  for (const [file, schema] of Object.entries(schemas))
    add(`keys of ${file}`, listSchemaKeys(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as Schema));
  const { parse } = await import("yaml");
  for (const file of globSync("shared/products/*/product.yaml")) {
    const written = parse(readFileSync(file, "utf8"));
    // Presets add options.
    const definition = written.format
      ? (await load("shared/definition/load-definition.ts")).loadDefinition(file)
      : written;
    for (const part of ["roles", "options", "procedures"])
      add(
        `product ${definition.product}`,
        Object.keys(definition[part]).map((name) => `${part}.${name}`),
      );
  }
}

interface Schema {
  readonly $ref?: string;
  readonly properties?: Record<string, Schema>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly anyOf?: Schema[];
  readonly oneOf?: Schema[];
  readonly enum?: unknown[];
  readonly const?: unknown;
}

function listSchemaKeys(schema: Schema, path = ""): string[] {
  const { $ref, properties = {}, additionalProperties, items, anyOf = [], oneOf = [] } = schema;
  const values = [...(schema.enum ?? []), schema.const, $ref?.split("/schemas/")[1]];
  return [
    ...values.flatMap((value) => (value === undefined ? [] : `${path}=${value}`)),
    ...[additionalProperties, items, ...anyOf, ...oneOf].flatMap((inner) => (inner ? listSchemaKeys(inner, path) : [])),
    ...Object.entries(properties).flatMap(([key, inner]) => [
      `${path}.${key}`,
      ...listSchemaKeys(inner, `${path}.${key}`),
    ]),
  ];
}

type Body = { readonly content?: Record<string, { readonly schema: Schema }> };
type Operation = { parameters?: { name: string; in: string }[]; requestBody?: Body; responses: Record<string, Body> };

/** An answer that is a message is listed by its name: its keys are the message's fields. */
async function addRoutes(): Promise<void> {
  const { paths, components } = (await load("systemd/build/open-api.ts", "test/setup/open-api.ts")).openApi("");
  for (const [path, methods] of Object.entries<Record<string, Operation>>(paths))
    for (const [method, { parameters = [], requestBody: body = {}, responses }] of Object.entries(methods))
      add(`route ${method.toUpperCase()} ${path}`, [
        ...parameters.map((parameter) => `${parameter.in}.${parameter.name}`),
        ...Object.entries<Body>({ body, ...responses }).flatMap(([name, { content = {} }]) =>
          Object.values(content).flatMap(({ schema }) => [name, ...listSchemaKeys(schema, name)]),
        ),
      ]);
  add("keys of HTTP errors", listSchemaKeys(components.schemas.Problem));
}

/** Without running one, which takes seconds. */
async function addRehearsal(): Promise<void> {
  const { documentOf } = await load(
    "controller/cli/rehearsal/rehearsal-result.ts",
    "controller/cli/rehearsal/verdict.ts",
  );
  const evidence = { commands: [{ event: "began" }], harm: [], twice: [] };
  add("output of rehearse", listKeys(documentOf({ plan: null, run: null, evidence })));
}
