/** What a person types to see what a probe reads. Pure. */
import { type ClusterNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import {
  type HttpRequest,
  httpRequestOf,
  type ProbeDefinition,
  type ProbeKind,
  type ProbeOf,
  type SqlQuestion,
  type TlsSettings,
} from "../../../../shared/definition/schema/probe-schema.ts";
import { expandFields, placeholders } from "../../../../shared/definition/template.ts";
import { isIntrusive } from "../../../../shared/state/intrusive-probe.ts";
import { type Check, type HandLine, moveTo, type RunbookInput, run, say, see } from "./runbook-steps.ts";
import { filled, quoted, type TypedCommand, typedCommand } from "./typed-command.ts";

/** The lines that show what a probe reads. `statements` selects some statements of an SQL probe; by default, all are shown. */
export function askProbe(
  input: RunbookInput,
  node: ClusterNode,
  name: string,
  statements: readonly string[] = [],
): HandLine[] {
  const probe = input.definition.probes[name];
  if (!probe) return [];
  const probed = nodeNamed(input.snapshot.cluster, findProbedNode(input.snapshot, node.name, name));
  if (probed.name !== node.name) return moveTo(probed.name, askProbe(input, probed, name, statements));
  if ("sql" in probe) {
    const asked = Object.entries(probe.sql.ask).filter(([key]) => statements.length === 0 || statements.includes(key));
    return asked.flatMap(([key, question]) => {
      const { run = [], user, ask: replaced = {} } = probe.byHand ?? {};
      const own = replaced[key];
      if (own)
        return typedCommand(input, node, { argv: run.map((word) => word.replace("{statement}", () => own)), user });
      const ask = (text: string) => statement(input, node, probe, probe.sql, text);
      return typeof question === "string" ? ask(question) : askEach(probe.sql, question, ask);
    });
  }
  const caution = isIntrusive(probe)
    ? [say(`The next command ${probe.intrusive}. Run it only where its result is needed, and never beside a server.`)]
    : [];
  if (probe.byHand)
    return [...caution, ...typedCommand(input, node, { argv: probe.byHand.run, user: probe.byHand.user })];
  if ("run" in probe) return [...caution, ...typedCommand(input, node, { ...probe, argv: probe.run })];
  if ("inspect" in probe) return [];
  if ("needs" in probe) return checkNeeds(input, node, probe).flatMap(({ ask }) => ask);
  return [run(shellLine(probe, (template) => filled(input, node, template)))];
}

/** Whether a person can see all that the probe sees. */
export const isTypable = (probe: ProbeDefinition | undefined): boolean =>
  probe?.byHand !== undefined ||
  !(probe === undefined || "inspect" in probe || ("needs" in probe && Object.keys(probe.given).length > 0));

/** The checks by hand that replace a `needs` probe. Paths that another probe supplies are left out. */
export function checkNeeds(input: RunbookInput, node: ClusterNode, { needs, given }: ProbeOf<"needs">): Check[] {
  const check = (argv: readonly string[], paths: readonly string[], expected: string, user?: string): Check[] => {
    const known = paths.filter((path) => !placeholders(path).some((name) => name in given));
    if (known.length === 0) return [];
    return [{ ask: typedCommand(input, node, { argv: [...argv, ...known], user }), expect: [see(expected)] }];
  };
  const { unit, runs, reads, certificates, writes, data, user } = needs;
  return [
    ...check(["systemctl", "show", "-p", "LoadState"], unit ? [unit] : [], "LoadState=loaded"),
    ...check(["ls", "-dL"], [...runs, ...reads, ...certificates], "each of these paths", user),
    ...check(["df", "-h", "--output=avail,iavail,file"], writes, "no 0 under Avail and IFree", user),
    ...check(["ls"], data ? [data] : [], "the node's files, not an empty folder", user),
    ...check(["findmnt", "-T"], data ? [data] : [], "under TARGET the data's own volume, if it has one", user),
  ];
}

/** The lines for an SQL statement that is repeated for each value of a column that another statement returns. */
function askEach(sql: SqlQuestion, { each, statement }: Repeated, ask: (text: string) => HandLine[]): HandLine[] {
  const value = `THE-${each.column.toUpperCase().replaceAll("_", "-")}`;
  const source = sql.ask[each.of];
  const stands = say(`${value} stands for each ${each.column} that this shows, one after the other:`);
  const list = typeof source === "string" ? [stands, ...ask(source)] : [];
  return [...list, ...ask(statement.replaceAll("{each}", sql.protocol !== "mysql" ? `"${value}"` : `\`${value}\``))];
}

type Repeated = Exclude<SqlQuestion["ask"][string], string>;

function statement(input: RunbookInput, node: ClusterNode, probe: ProbeDefinition, sql: SqlQuestion, text: string) {
  if (probe.byHand)
    return typedCommand(input, node, { argv: probe.byHand.run, user: probe.byHand.user }, { statement: text });
  const fill = (template: string) => filled(input, node, template);
  const tls = expandFields(sql.tls, fill);
  const verified = tls.authority !== undefined && !fill(sql.address).startsWith("/") ? tls : null;
  const command = { postgres: buildPsql, mysql: buildMysql, "op-msg": buildAgentSql }[sql.protocol](sql, verified);
  const type = (typed: TypedCommand) => typedCommand(input, node, typed, { statement: text });
  const { socket = "", passwordFile, user } = sql;
  if (sql.protocol !== "mysql" || fill(socket) === "") return type(command);
  const overSocket = (...login: string[]) => type({ argv: ["mysql", "-S", socket, ...login, "-e", "{statement}"] });
  if (passwordFile === undefined) return overSocket("-u", user);
  return [
    ...(fill(sql.address) === "127.0.0.1" ? type(command) : overSocket("-u", user, "-p")),
    say(`Or, on a host without ${fill(passwordFile)}:`),
    ...overSocket("-u", "root"),
  ];
}

/** Builds a call of `muster-agent sql`, which needs no running agent. */
function buildAgentSql(sql: SqlQuestion, tls: TlsSettings | null): TypedCommand {
  const { protocol, address, port, user, database } = sql;
  const flags = Object.entries({
    ...{ protocol, address, port, user, database, "password-file": sql.passwordFile, "served-by": sql.servedBy },
    ...{ "tls-ca": tls?.authority, "tls-cert": tls?.certificate, "tls-key": tls?.key },
    "tls-server-name": tls?.serverName,
  }).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]));
  return { argv: ["muster-agent", "sql", ...flags, "{statement}"] };
}

function buildPsql({ address, port, user, database = "postgres" }: SqlQuestion, tls: TlsSettings | null): TypedCommand {
  const argv = ["psql", "-h", tls?.serverName ?? address, "-p", port, "-U", user, "-d", database, "-c", "{statement}"];
  if (tls === null) return { argv };
  const { authority = "", certificate = "", key = certificate, serverName } = tls;
  const files = { PGSSLROOTCERT: authority, PGSSLCERT: certificate, PGSSLKEY: key };
  return { argv, env: { PGSSLMODE: "verify-full", ...files, PGHOSTADDR: serverName === undefined ? "" : address } };
}

/**
 * Builds a call of `mysql`, which verifies the name that it connects to. The clients of MariaDB and MySQL have different flags for that, so
 * both are given with the prefix `loose`, which makes a client skip a flag that it does not know.
 */
function buildMysql({ address, port, user }: SqlQuestion, tls: TlsSettings | null): TypedCommand {
  const files = Object.entries({ ca: tls?.authority, cert: tls?.certificate, key: tls?.key });
  const flags = files.flatMap(([name, file]) => (file === undefined ? [] : [`--ssl-${name}=${file}`]));
  const verify = tls === null ? [] : ["--loose-ssl-verify-server-cert", "--loose-ssl-mode=VERIFY_IDENTITY"];
  return {
    argv: [
      "mysql",
      "-h",
      tls?.serverName ?? address,
      "-P",
      port,
      ...flags,
      ...verify,
      "-u",
      user,
      "-p",
      "-e",
      "{statement}",
    ],
  };
}

/** For a probe that runs no command of the product, returns a call of a standard program that shows the same. */
function shellLine(
  probe: ProbeOf<Exclude<ProbeKind, "run" | "sql" | "needs" | "inspect">>,
  fill: (template: string) => string,
): string {
  const word = (template: string) => quoted(fill(template));
  if ("unit" in probe) return `systemctl show ${word(probe.unit)} -p LoadState,ActiveState,SubState,MainPID`;
  if ("http" in probe) return curl(httpRequestOf(probe), fill);
  if ("file" in probe) return `sudo sha256sum ${word(probe.file)}`;
  if ("lines" in probe) return `sudo grep -aF ${word(probe.lines.find)} ${word(probe.lines.file)} | tail -n 1`;
  if ("replaced" in probe) return "sudo lsof -n -d DEL";
  if ("errors" in probe)
    return [
      ...probe.errors.units.map((unit) => `sudo journalctl -n 30 -u ${word(unit)}`),
      ...probe.errors.files.map((file) => `sudo tail -n 30 ${file.split("*").map(word).join("*")}`),
    ].join("; ");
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

/** Builds the curl command for an http probe. curl asks for the password itself, and reads a token from its input. */
function curl({ url, keys: _, ...fields }: HttpRequest, fill: (template: string) => string): string {
  const request = { ...expandFields(fields, fill), url: fill(url) };
  const { user, passwordFile, tokenFile, certificate }: Partial<HttpRequest> = request.url.startsWith("https:")
    ? request
    : {};
  const program = `${certificate === undefined ? "" : "sudo "}curl -sS -m 5`;
  const login = user === undefined || passwordFile === undefined ? [] : ["-u", user];
  const words = [...login, ...buildCurlArguments(request)].map(quoted).join(" ");
  if (tokenFile === undefined) return `${program} ${words}`;
  return `sudo sed 's/^/Authorization: Bearer /' ${quoted(tokenFile)} | ${program} -H @- ${words}`;
}

/** Builds the commands for a tcp probe: one for all ports of the host itself, and one for each port of another address. */
function ports(targets: readonly string[]): string {
  const own = targets.filter((target) => /^\d+$/.test(target));
  const others = targets.filter((target) => !own.includes(target));
  const listening = own.length === 0 ? [] : [`ss -Hltn '${own.map((port) => `sport = :${port}`).join(" or ")}'`];
  return [...listening, ...others.map((target) => `nc -zv ${target.replace(/:(\d+)$/, " $1")}`)].join("; ");
}

// How curl reaches and verifies the server of an http probe, for runbooks and capture scripts. Pure.

/** Builds curl's arguments, with the URL last. The templates of the request must already be filled in. */
export function buildCurlArguments({ url, authority, certificate, key, serverName }: HttpRequest): string[] {
  const [, host, rest] = /^https:\/\/(\[[^\]]*\]|[^/:]*)(.*)$/.exec(url) ?? [];
  if (host === undefined) return [url];
  const files = Object.entries({ "--cacert": authority, "--cert": certificate, "--key": key });
  const target = serverName === undefined ? [url] : ["--connect-to", `::${host}:`, `https://${serverName}${rest}`];
  return [...files.flatMap(([flag, file]) => (file === undefined ? [] : [flag, file])), ...target];
}
