/**
 * Writes out the short forms of a definition with `format: 2`: presets, defaults, endpoints, SQL actions, scripts and the roll call.
 * The result is a definition of the first format, so no other code knows them. Pure but for `read`.
 */
import { InputError, type Problem } from "../../errors.ts";
import { LIMITS } from "../../limits.ts";
import { escapePlaceholders, placeholders } from "../template.ts";
import { expandAsk, type WrittenAsk } from "./access-preset.ts";
import { AGENT, COMMON_CHECKS, COMMON_REQUIREMENTS, PRESETS, ROLL_CALL, RULE_DEFAULTS, TLS } from "./presets.ts";

type Path = readonly PropertyKey[];
type Fields = Readonly<Record<string, unknown>>;

export interface ShortDocument {
  readonly file: string;
  /** Plain data that fit `shortSchema`. */
  readonly written: unknown;
  lineOf(path: Path): number;
  /** The text of a file beside the definition. Throws InputError. */
  read(name: string): string;
}

export interface Expanded {
  /** To be validated with `definitionSchema`. */
  readonly data: unknown;
  /** For a path in `data`. What a preset or an endpoint supplied has the line of the entry that uses it. */
  lineOf(path: Path): number;
  /** The files that were read, by name. */
  readonly scripts: ReadonlyMap<string, string>;
  readonly reportedAs: Readonly<Record<string, string>>;
}

interface Expansion extends ShortDocument {
  readonly endpoints: Fields;
  readonly options: Fields;
  readonly tls: Fields | null;
  readonly scripts: Map<string, string>;
  fail(path: Path, message: string, fix: string): void;
}

/** Throws InputError with every problem. */
export function expandShortForms(document: ShortDocument): Expanded {
  const { format: _, presets: named, endpoints, ...own } = fieldsOf(document.written);
  const presets = listOf(named).map((name) => fieldsOf(PRESETS[String(name)]));
  const ofPresets = (section: string): Fields => Object.assign({}, ...presets.map((preset) => preset[section]));
  const merge = (section: string, base = ofPresets(section)): Fields =>
    mapFields({ ...base, ...fieldsOf(own[section]) }, (entry, name) => ({ ...entryOf(base, name), ...entry }));
  const sendsSql = Object.values(fieldsOf(own.actions)).some((action) => "sql" in fieldsOf(action));
  const problems: Problem[] = [];
  const expansion: Expansion = {
    ...document,
    endpoints: fieldsOf(endpoints),
    options: merge("options", { ...ofPresets("options"), ...(sendsSql && { agent: AGENT }) }),
    tls: listOf(named).includes("tls") ? TLS : null,
    scripts: new Map(),
    fail: (path, message, fix) => problems.push({ file: document.file, line: document.lineOf(path), message, fix }),
  };
  const reportedAs = findReportedNames(own, expansion);
  const report = (name: unknown): unknown =>
    Object.hasOwn(reportedAs, String(name)) ? reportedAs[String(name)] : name;
  const withReported = (entry: Fields): Fields =>
    mapValues(entry, (value, key) => (NAME_RULES.includes(key) ? listOf(value).map(report) : value));
  const completeRules = (section: string, defaults: Fields, common: Fields): Fields =>
    Object.fromEntries(
      Object.entries(fieldsOf(own[section])).map(([name, entry]) => {
        const { reportedAs: reported = name, ...rule } = fieldsOf(entry);
        return [reported, { ...defaults, ...entryOf(common, name), ...rule }];
      }),
    );
  const reportHealth = (health: Fields): Fields => ({
    ...health,
    problems: mapFields(health.problems, withReported),
    ignores: mapValues(fieldsOf(health.ignores), (names) => listOf(names).map(report)),
  });
  // The keys of a preset's `errors` are merged too: most products add only their files.
  const withUnits = (probe: Fields, name: string): Fields => {
    const { errors } = entryOf(ofPresets("probes"), name);
    return errors ? { ...probe, errors: { ...errors, ...fieldsOf(probe.errors) } } : probe;
  };
  const standing = own.standing ?? presets.find((preset) => preset.standing)?.standing;
  const ownNeeds = entryOf(fieldsOf(own.probes), "needs");
  const checksUnit = listOf(named).includes("systemd") && "can-start" in fieldsOf(own.checks);
  const { unit = "{unit}" } = entryOf(fieldsOf(own.probes), "unit");
  const needs = checksUnit ? { needs: { ...ownNeeds, needs: { unit, ...fieldsOf(ownNeeds.needs) } } } : {};
  const data = {
    ...own,
    ...(standing !== undefined && { standing }),
    baseline: { ...ofPresets("baseline"), ...fieldsOf(own.baseline) },
    options: expansion.options,
    ...(own.servers !== undefined && {
      servers: mapFields(own.servers, (one, name) => expandCommand(one, ["servers", name], expansion)),
    }),
    actions: mapFields(merge("actions"), (one, name) => withReported(expandAction(one, ["actions", name], expansion))),
    probes: mapFields({ ...merge("probes"), ...needs }, (one, name) =>
      expandProbe(withUnits(one, name), ["probes", name], expansion),
    ),
    conditions: mapFields(merge("conditions"), (one, name) =>
      expandClauses(one, ["conditions", name], ofPresets("clauses"), expansion),
    ),
    requirements: completeRules("requirements", {}, COMMON_REQUIREMENTS),
    rules: completeRules("rules", RULE_DEFAULTS, ofPresets("rules")),
    notes: completeRules("notes", RULE_DEFAULTS, {}),
    ...(own.checks !== undefined && { checks: completeRules("checks", {}, COMMON_CHECKS) }),
    procedures: mapFields(own.procedures, (procedure) => {
      if (!procedure.phases) return procedure;
      const phases = listOf(procedure.phases).map((phase) => withReported({ on: "all", ...fieldsOf(phase) }));
      const first = procedure.first ? { first: listOf(procedure.first).map(fieldsOf).map(withReported) } : {};
      return { ...procedure, ...first, phases: lacksRollCall(procedure) ? [ROLL_CALL, ...phases] : phases };
    }),
    ...expandDiscovery(Object.keys({ ...merge("probes"), ...needs }), expansion),
    ...(own.shortcuts !== undefined && { shortcuts: mapFields(own.shortcuts, withReported) }),
    ...(own.health !== undefined && { health: reportHealth(fieldsOf(own.health)) }),
    ...(own.risks !== undefined && { risks: mapFields(own.risks, withReported) }),
  };
  if (problems.length > 0) throw new InputError(problems.slice(0, LIMITS.problems));
  const lineOf = (path: Path): number => document.lineOf(findWrittenPath(path, own, reportedAs));
  return { data, lineOf, scripts: expansion.scripts, reportedAs };
}

/** Keys of actions, phases, shortcuts, risks and problems that list rules or requirements. */
const NAME_RULES = ["requires", "meanwhile", "enough", "overrides", "accepting", "from"];

const lacksRollCall = ({ phases }: Fields): boolean => !listOf(phases).some((one) => fieldsOf(one).do === ROLL_CALL.do);

function findWrittenPath(path: Path, own: Fields, reportedAs: Expanded["reportedAs"]): Path {
  const [section = "", name = "", key, index, ...rest] = path;
  if (section === "rules" || section === "requirements")
    return [section, Object.keys(reportedAs).find((one) => reportedAs[one] === name) ?? name, ...path.slice(2)];
  const isShifted = section === "procedures" && typeof index === "number" && key === "phases";
  return isShifted && lacksRollCall(entryOf(fieldsOf(own.procedures), String(name)))
    ? [section, name, key, index - 1, ...rest]
    : path;
}

function findReportedNames(own: Fields, { fail }: Expansion): Record<string, string> {
  const entries = ["rules", "requirements"].flatMap((section) =>
    Object.entries(fieldsOf(own[section])).map(([name, entry]) => ({ section, name, as: fieldsOf(entry).reportedAs })),
  );
  const uses = Map.groupBy(
    entries.flatMap(({ name, as }) => [name, as]),
    (name) => name,
  );
  const reported: Record<string, string> = {};
  for (const { section, name, as } of entries) {
    if (typeof as !== "string") continue;
    const twice = [as, name].find((one) => uses.get(one)?.length !== 1);
    if (twice) fail([section, name, "reportedAs"], `the name ${twice} is used twice`, "give each rule its own");
    reported[name] = as;
  }
  return reported;
}

function expandDiscovery(probes: readonly string[], { written, fail }: Expansion): Fields {
  const { discovery, presets, product } = fieldsOf(written);
  if (discovery === undefined) return {};
  const asks = (listOf(fieldsOf(discovery).asks) as WrittenAsk[]).map((ask, i) => {
    const at = ["discovery", "asks", i];
    if (ask.for && !listOf(presets).includes("access")) fail(at, "`for` needs the preset access", "add it to presets");
    if (!ask.for && (ask.probe || ask.file)) fail(at, "`probe` and `file` need `for`", "add it, or remove them");
    if (ask.probe && !probes.includes(ask.probe))
      fail([...at, "probe"], `there is no probe "${ask.probe}"`, `one of: ${probes.join(", ")}`);
    return expandAsk(ask, String(product));
  });
  return { discovery: { ...fieldsOf(discovery), asks } };
}

function expandClauses(condition: Fields, at: Path, known: Fields, { fail }: Expansion): Fields {
  const fix = `one of: ${Object.keys(known).join(", ") || "none without presets: [systemd]"}`;
  return mapValues(condition, (clauses, key) => {
    if (!["all", "hopeless", "failed"].includes(key)) return clauses;
    return listOf(clauses).map((clause, i) => {
      if (typeof clause !== "string") return clause;
      if (!Object.hasOwn(known, clause)) fail([...at, key, i], `there is no clause "${clause}"`, fix);
      return entryOf(known, clause);
    });
  });
}

function expandProbe(written: Fields, at: Path, expansion: Expansion): Fields {
  const { ask, path, keys, ...probe } = expandCommand(written, at, expansion);
  const tls = written.endpoint === undefined ? null : expansion.tls;
  const inline = (text: unknown): unknown => inlineFile(text, at, expansion);
  if (ask !== undefined && !probe.sql) expansion.fail([...at, "ask"], "`ask` needs an sql endpoint", "name one");
  if ((path ?? keys) !== undefined && !probe.http)
    expansion.fail(at, "`path` and `keys` need an http endpoint", "name one");
  if (probe.sql)
    return {
      ...probe,
      sql: { ...(tls && { tls }), ...fieldsOf(probe.sql), ...(ask !== undefined && { ask: mapValues(ask, inline) }) },
    };
  if (probe.http && (written.endpoint ?? path ?? keys) !== undefined) {
    const request = typeof probe.http === "string" ? { url: probe.http } : fieldsOf(probe.http);
    return {
      ...probe,
      http: { ...tls, ...request, url: `${request.url}${path ?? ""}`, ...(keys !== undefined && { keys }) },
    };
  }
  if (!probe.shortcut) return probe;
  const shortcut = fieldsOf(probe.shortcut);
  return { ...probe, shortcut: { ...shortcut, run: listOf(shortcut.run).map(inline) } };
}

function expandAction(written: Fields, at: Path, expansion: Expansion): Fields {
  const { sql, finally: last, ...action } = expandCommand(written, at, expansion);
  if ((sql ?? last) === undefined) return action;
  const connection = entryOf(expansion.endpoints, String(written.endpoint)).sql;
  if (!written.sql || !connection || Array.isArray(connection) || action.run) {
    expansion.fail(at, "an SQL action has `sql`, an sql endpoint, and no `run` or `script`", "write it so");
    return action;
  }
  const { protocol = "mysql", address = "{address}", tls = expansion.tls, ...login } = fieldsOf(connection);
  const { authority, certificate, key, serverName } = fieldsOf(tls);
  const guarded = {
    ...{ socket: login.socket, "password-file": login.passwordFile, "served-by": login.servedBy },
    ...{ "tls-ca": authority, "tls-cert": certificate, "tls-key": key, "tls-server-name": serverName },
  };
  for (const name of Object.values(guarded).flatMap((one) => placeholders(String(one ?? ""))))
    if (entryOf(expansion.options, name).decidedBy !== "host")
      expansion.fail(
        at,
        `{${name}} names a secret or who gets it, and the host does not decide it`,
        "use an option with decidedBy: host",
      );
  const flags = Object.entries({
    protocol,
    address,
    port: login.port,
    user: login.user,
    database: login.database,
    ...guarded,
  });
  const inline = (text: unknown): unknown => inlineFile(text, at, expansion);
  const run = [
    ...["{agent}", "sql"],
    ...flags.flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`)),
    ...listOf(sql).map(inline),
    ...(last === undefined ? [] : [`--finally=${inline(last)}`]),
  ];
  return { ...action, run };
}

/** Adds the endpoint's keys, and makes one `run` of the script, the endpoint's words and its own. */
function expandCommand({ endpoint: name, ...own }: Fields, at: Path, expansion: Expansion): Fields {
  const { endpoints, fail } = expansion;
  if (typeof name === "string" && !Object.hasOwn(endpoints, name))
    fail(
      [...at, "endpoint"],
      `there is no endpoint "${name}"`,
      `one of: ${Object.keys(endpoints).join(", ") || "none"}`,
    );
  const endpoint = typeof name === "string" ? entryOf(endpoints, name) : {};
  const { script, ...merged } = { ...endpoint, ...own };
  const command = mapValues(merged, (value, key) =>
    MERGED.includes(key) ? { ...fieldsOf(endpoint[key]), ...fieldsOf(value) } : value,
  );
  const words = [...listOf(endpoint.run), ...listOf(own.run)].map((word) => inlineFile(word, at, expansion));
  const run =
    typeof script === "string" ? ["/bin/sh", "-c", inlineScript(script, at, expansion), script, ...words] : words;
  return run.length > 0 ? { ...command, run } : command;
}

/** Maps to which an entry adds. Any other key of its own replaces the endpoint's. */
const MERGED = ["env", "secrets", "parameters", "given"];

/** The text becomes an argument, so what runs is what the digest covers, whatever happens to the file later. */
function inlineScript(name: string, at: Path, expansion: Expansion): string {
  const text = readScript(name, [...at, "script"], expansion).replaceAll("\r\n", "\n");
  const line = text.split("\n").findIndex((one) => /\$[{$]/.test(one)) + 1;
  if (at[0] === "actions" && line > 0)
    expansion.fail(
      [...at, "script"],
      `line ${line} of ${name} has a brace or a dollar sign after a dollar sign, which systemd would replace`,
      "write $NAME",
    );
  return escapePlaceholders(text.replace(/^#!.*\n/, ""));
}

function inlineFile(word: unknown, at: Path, expansion: Expansion): unknown {
  const { file } = fieldsOf(word);
  if (typeof file !== "string") return word;
  const lines = readScript(file, at, expansion)
    .split("\n")
    .map((line) => line.trim());
  return lines.filter((line) => !/^((--|%+|#)( |$)|$)/.test(line)).join(" ");
}

function readScript(name: string, at: Path, { scripts, read, fail }: Expansion): string {
  try {
    if (!scripts.has(name) && scripts.size < LIMITS.scripts) scripts.set(name, read(name));
    if (!scripts.has(name)) fail(at, `there are more than ${LIMITS.scripts} script files`, "write fewer");
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const { message } of error.problems) fail(at, `${name}: ${message}`, "put the script beside the definition");
  }
  return scripts.get(name) ?? "";
}

const fieldsOf = (value: unknown): Fields => (typeof value === "object" && value !== null ? (value as Fields) : {});
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const entryOf = (section: Fields, name: string): Fields =>
  Object.hasOwn(section, name) ? fieldsOf(section[name]) : {};
const mapValues = (fields: unknown, change: (value: unknown, key: string) => unknown): Fields =>
  Object.fromEntries(Object.entries(fieldsOf(fields)).map(([key, value]) => [key, change(value, key)]));
const mapFields = (section: unknown, change: (entry: Fields, name: string) => Fields): Fields =>
  mapValues(section, (entry, name) => change(fieldsOf(entry), name));
