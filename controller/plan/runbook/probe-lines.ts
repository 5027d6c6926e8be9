/** What a person types to see what a probe reads. Pure. */
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import {
  type HttpRequest,
  httpRequestOf,
  type ProbeDefinition,
  type ProbeKind,
  type ProbeOf,
  type SqlQuestion,
} from "../../../shared/definition/schema/probe-schema.ts";
import { type HandLine, type RunbookInput, run, say } from "./runbook-types.ts";
import { filled, quoted, typedCommand } from "./typed-command.ts";

/** `statements`: the relevant ones of an SQL probe. Omitted: all. */
export function askProbe(
  input: RunbookInput,
  node: ClusterNode,
  name: string,
  statements: readonly string[] = [],
): HandLine[] {
  const probe = input.definition.probes[name];
  if (!probe) return [];
  if ("sql" in probe) {
    const asked = Object.entries(probe.sql.ask).filter(([key]) => statements.length === 0 || statements.includes(key));
    return asked.flatMap(([, question]) => {
      const ask = (text: string) => statement(input, node, probe, probe.sql, text);
      return typeof question === "string" ? ask(question) : askEach(probe.sql, question, ask);
    });
  }
  if (probe.byHand) return typedCommand(input, node, { argv: probe.byHand.run, user: probe.byHand.user });
  if ("run" in probe) return typedCommand(input, node, { argv: probe.run, user: probe.user, login: probe.login });
  return [run(shellLine(probe, (template) => filled(input, node, template)))];
}

/** Repeated for each value of a column that another statement returns. */
function askEach(sql: SqlQuestion, { each, statement }: Repeated, ask: (text: string) => HandLine[]): HandLine[] {
  const value = `THE-${each.column.toUpperCase().replaceAll("_", "-")}`;
  const source = sql.ask[each.of];
  const stands = say(`${value} stands for each ${each.column} that this shows, one after the other:`);
  const list = typeof source === "string" ? [stands, ...ask(source)] : [];
  return [
    ...list.map((line) => ({ finds: value, ...line })),
    ...ask(statement.replaceAll("{each}", sql.protocol === "postgres" ? `"${value}"` : `\`${value}\``)),
  ];
}

type Repeated = Exclude<SqlQuestion["ask"][string], string>;

function statement(input: RunbookInput, node: ClusterNode, probe: ProbeDefinition, sql: SqlQuestion, text: string) {
  if (probe.byHand)
    return typedCommand(input, node, { argv: probe.byHand.run, user: probe.byHand.user }, { statement: text });
  const { address, port, user, database = "postgres" } = sql;
  const argv =
    sql.protocol === "postgres"
      ? ["psql", "-h", address, "-p", port, "-U", user, "-d", database, "-c", "{statement}"]
      : ["mysql", "-h", address, "-P", port, "-u", user, "-p", "-e", "{statement}"];
  return typedCommand(input, node, { argv }, { statement: text });
}

/** For probes without a command of the product: a standard program that shows the same. */
function shellLine(probe: ProbeOf<Exclude<ProbeKind, "run" | "sql">>, fill: (template: string) => string): string {
  const word = (template: string) => quoted(fill(template));
  if ("unit" in probe) return `systemctl show ${word(probe.unit)} -p LoadState,ActiveState,SubState,MainPID`;
  if ("http" in probe) return curl(httpRequestOf(probe), word);
  if ("file" in probe) return `sudo sha256sum ${word(probe.file)}`;
  if ("lines" in probe) return `sudo grep -aF ${word(probe.lines.find)} ${word(probe.lines.file)} | tail -n 1`;
  if ("processes" in probe) return pgrep(probe, word);
  if ("owned" in probe)
    return `sudo find ${probe.owned.under.map(word).join(" ")} -maxdepth 2 -not -user ${word(probe.owned.user)}`;
  return ports(probe.tcp.map(fill));
}

function pgrep(
  { processes: { under, user = "", named } }: ProbeOf<"processes">,
  word: (template: string) => string,
): string {
  const byRoot = under === undefined ? [] : [`pgrep -u ${word(user)} -af ${word(under)}`];
  const byName = named === undefined ? [] : [`ps -o pid,user,unit,comm -C ${word(named.join(","))}`];
  return [...byRoot, ...byName].join("; ");
}

/** curl asks for the password itself. */
function curl({ url, user, tokenFile, authority }: HttpRequest, word: (template: string) => string): string {
  const trusted = authority === undefined ? "" : ` --cacert ${word(authority)}`;
  const login = user === undefined ? "" : ` -u ${word(user)}`;
  const token = tokenFile === undefined ? "" : ` --oauth2-bearer "$(sudo cat ${word(tokenFile)})"`;
  return `curl -sS -m 5${trusted}${login}${token} ${word(url)}`;
}

/** One line for all ports of the host itself. Ports of other addresses are tried one by one. */
function ports(targets: readonly string[]): string {
  const own = targets.filter((target) => /^\d+$/.test(target));
  const others = targets.filter((target) => !own.includes(target));
  const listening = own.length === 0 ? [] : [`ss -Hltn '${own.map((port) => `sport = :${port}`).join(" or ")}'`];
  return [...listening, ...others.map((target) => `nc -zv ${target.replace(/:(\d+)$/, " $1")}`)].join("; ");
}
