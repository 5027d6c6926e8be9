/**
 * Finds options of a definition whose default is invalid, and invalid patterns, each with its line. Pure.
 */
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { describeError } from "../../text.ts";
import { resolveOptions, whole } from "../options.ts";
import type { DefinitionFile } from "../schema.ts";
import { reasonsOf } from "./earlier-forms.ts";

export function badOptions(document: ReadDocument<DefinitionFile>): Problem[] {
  const { file, lineOf, value } = document;
  const patterns = [...patternsOf(value)].flatMap(({ path, pattern }) => {
    const wrong = whyNoPattern(pattern);
    if (wrong === null) return [];
    return [
      {
        file,
        line: lineOf([...path, "pattern"]),
        message: `invalid pattern: ${wrong}`,
        fix: "write a valid regular expression",
        path,
      },
    ];
  });
  const unreadable = new Set(patterns.map(({ path }) => path.join("/")));
  const readable = Object.entries(value.options).filter(([name]) => !unreadable.has(`options/${name}`));
  const resolved = resolveOptions({ product: value.product, options: Object.fromEntries(readable) }, {});
  const defaults = (resolved.ok ? [] : resolved.problems).map(({ option, message, fix }) => ({
    file,
    line: lineOf(["options", option, "default"]),
    message: `the default of ${message}`,
    fix,
  }));
  return [
    ...patterns.map(({ path: _, ...problem }) => problem),
    ...defaults,
    ...findBadShortcuts(document),
    ...findUnsafeFinds(document),
  ];
}

/** All other facts of a server are what its process, its script or its configuration says, which its user controls. */
const OF_THE_UNIT = /\bfound\.\w+\)?\.(unit|user|unitUser|home)\b|\bhas\(found\.\w+\)/g;

function* findUnsafeFinds({ file, lineOf, value }: ReadDocument<DefinitionFile>): Generator<Problem> {
  // With `user`, only files of that user are searched, and those that everybody may read.
  const probes = Object.entries(value.probes).filter(([, one]) => !("lines" in one && one.lines.user !== undefined));
  for (const [name, reason] of new Map(reasonsOf({ ...value, probes: Object.fromEntries(probes) }))) {
    const found = value.options[name]?.found;
    if (found === undefined || !/\b(found|option)\b/.test(found.replaceAll(OF_THE_UNIT, ""))) continue;
    const message = `option ${name} ${reason}, and its \`found\` reads what the server's user controls`;
    const fix = "read only a server's unit, user or home, or let each host pin it";
    yield { file, line: lineOf(["options", name, "found"]), message, fix };
  }
}

function* findBadShortcuts({ file, lineOf, value }: ReadDocument<DefinitionFile>): Generator<Problem> {
  for (const [name, { set, overrides }] of Object.entries(value.shortcuts ?? {})) {
    const report = (what: string, fix: string, ...path: string[]): Problem => ({
      file,
      line: lineOf(["shortcuts", name, ...path]),
      message: `the shortcut ${name} ${what}`,
      fix,
    });
    const flags = Object.keys(set);
    if ((flags.length === 0) === (overrides.length === 0))
      yield report("needs either set or overrides", "give exactly one of them");
    for (const flag of flags)
      if (value.options[flag]?.type !== "flag" || !value.options[flag].perRun)
        yield report(`cannot set "${flag}"`, "name an option with type: flag and perRun: true", "set", flag);
    for (const rule of overrides)
      if (!value.rules[rule]?.overridable)
        yield report(`cannot override "${rule}"`, "name an overridable rule of this definition", "overrides");
  }
}

function* patternsOf({ options, actions }: DefinitionFile): Generator<{ path: string[]; pattern: string }> {
  for (const [name, option] of Object.entries(options))
    if (option.type === "text") yield { path: ["options", name], pattern: option.pattern };
  for (const [name, { parameters }] of Object.entries(actions))
    for (const [parameter, { pattern }] of Object.entries(parameters))
      yield { path: ["actions", name, "parameters", parameter], pattern };
}

function whyNoPattern(pattern: string): string | null {
  try {
    whole(pattern);
    return null;
  } catch (error) {
    return describeError(error);
  }
}
