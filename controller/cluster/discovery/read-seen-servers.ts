/**
 * Turns the probe results of a provisional node into discovered nodes and proxies, as the definition's `discover` and `discovery` describe.
 * What is unknown is reported, never guessed. Pure.
 */
import { z } from "zod";
import type { Cluster, ClusterNode, OptionValue } from "../../../shared/cluster/cluster.ts";
import { evaluate, type Scope } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { describeNode } from "../../../shared/definition/conditions/scope.ts";
import { readOptionValues, resolveOptions } from "../../../shared/definition/options.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { sameValue } from "../../../shared/state/same-value.ts";
import { membersSchema, type NodeReading, readAddresses, readNodeLayout } from "../observations/layout/read-layout.ts";
import { matchRow, type Row } from "../observations/match-member.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import { listedServersSchema } from "../plan/proxies/proxy-state.ts";
import type { Ask, SeenProxy, SeenServer } from "./discovered-site.ts";

export interface Survey {
  /** A provisional node for each server, or for each host if the definition declares no servers. */
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly readObservation: ObservationReader;
}

const text = z.string().max(LIMITS.nameCharacters * 4);
const texts = z.array(text).max(LIMITS.listedRows);
const command = z.string().max(8_000);
const nodesSchema = z
  .array(
    z.object({ roles: texts, id: text.nullish(), port: z.coerce.number().int().nullish(), members: texts.optional() }),
  )
  .max(LIMITS.nodesPerHost);

/** Returns an entry for each node that the probes of this provisional node show, or a single entry without roles if they show none. */
export function readSeenServers(survey: Survey, node: ClusterNode): SeenServer[] {
  const { definition } = survey;
  const { discovery } = definition;
  const { scope, site, found, explain } = readNode(survey, node);
  const unresolved: { what: string; reason: string }[] = [];
  /** Evaluates an expression. `what` describes its value, and is given only if the cluster file is incomplete without that value. */
  const read = <T>(source: string | undefined, schema: z.ZodType<T>, what?: string): T | undefined => {
    if (source === undefined) return undefined;
    const result = evaluate(source, scope);
    const value = result.known ? schema.safeParse(result.value).data : undefined;
    if (value === undefined && what) unresolved.push({ what, reason: explain(source, result) });
    return value;
  };
  const isAbsent = read(discovery?.present, z.boolean()) === false;
  const unsupported = read(discovery?.unsupported, text) ?? "";
  const shown = Object.entries(discovery?.nodes ? {} : definition.discover).flatMap(([role, source]) =>
    node.roles.includes(role) && read(source, z.boolean(), `whether it is ${role}`) ? [role] : [],
  );
  const nodes = read(discovery?.nodes, nodesSchema, "which nodes it has") ?? [];
  const isNode = !isAbsent && shown.length + nodes.length > 0;
  const needed = (what: string): string | undefined => (isNode ? what : undefined);
  const options = Object.entries(discovery?.options ?? {}).map(([name, source]) => [
    name,
    read(source, z.unknown(), needed(`its ${name}`)),
  ]);
  const namedUnits = Object.entries(site?.units ?? {}).flatMap(([server, unit]) =>
    unit === site?.unnamed[server] ? [] : [[definition.servers?.[server]?.unit, unit]],
  );
  const asks = (discovery?.asks ?? []).flatMap(({ when, says, once, each, pins }): Ask[] => {
    if (isAbsent || read(when, z.boolean()) !== true) return [];
    const values = Object.entries(pins).map(([name, source]) => [name, read(source, z.unknown())]);
    const commands = { once: read(once, command) ?? "", each: read(each, command) ?? "" };
    return [{ says, ...commands, pins: keepValid(definition, Object.fromEntries(values)) }];
  });
  const own = {
    host: node.host,
    member: discovery?.member
      ? read(discovery.member, text, needed("its member name")) || null
      : findMember(survey, node),
    identity: read(discovery?.identity, text, needed("which cluster it belongs to")) ?? "",
    name: read(discovery?.name, text) ?? "",
    members: read(discovery?.members, membersSchema, needed("which members it knows"))?.map(({ name }) => name) ?? [],
    uses: read(discovery?.uses, texts, needed("which clusters it needs")) ?? [],
    addresses: [node.host, ...readAddresses(survey.readObservation, node.name)].map((address) => address.toLowerCase()),
    ports: Object.values(found).flatMap(({ ports }) => ports),
    units: [
      ...Object.values(found).map(({ unit, enabled }) => ({ unit, enabled })),
      ...markEnabled(read(discovery?.enabledUnits, texts)),
    ],
    // `namedUnits` bypasses `keepValid`: even a default unit must be named if the agent would choose another.
    options: { ...keepValid(definition, Object.fromEntries(options)), ...Object.fromEntries(namedUnits) },
    asks,
    unsupported,
    ...(read(Object.values(definition.bindings)[0]?.is, z.boolean()) && { leads: true }),
    ...readLends(definition, scope),
  };
  const open = [...Map.groupBy(unresolved, ({ reason }) => reason)].map(
    ([reason, about]) =>
      `unknown ${about
        .map(({ what }) => what)
        .join(", ")
        .replaceAll(", whether it is", ",")}: ${reason}`,
  );
  const unlisted = discovery?.members || discovery?.identity ? [] : listUnmatchedRows(survey, scope);
  const unknown = isAbsent || unsupported !== "" ? [] : [...open, ...unlisted];
  const says = isNode || unknown.length + asks.length > 0 ? unknown : [`nothing of ${definition.title} was seen`];
  const declared: typeof nodes = nodes.length > 0 && isNode ? nodes : [{ roles: isNode ? shown : [] }];
  return declared.map(({ roles, id, port, members = own.members }) => ({
    ...own,
    members,
    roles: Object.keys(definition.roles).filter((role) => roles.includes(role)),
    id: id || null,
    port: port || null,
    says,
    unknown,
  }));
}

const markEnabled = (units: readonly string[] = []): SeenServer["units"] =>
  units.map((unit) => ({ unit, enabled: true }));

const backendsSchema = z
  .array(z.object({ name: text, forLeader: z.boolean().nullable(), port: text }))
  .max(LIMITS.listedRows);

function describeUnreadPorts(title: string, found: Readonly<Record<string, { readonly error: string }>>): string {
  const error = Object.values(found).find((server) => server.error !== "")?.error;
  return `${title}'s ports were not read, so a pooler in front of it may be left out${error ? `: ${error}` : ""}`;
}

/** Reads a provisional node as a proxy. A proxy whose servers cannot be read has no backends, and `unsupported` says why. */
export function readSeenProxies(survey: Survey, node: ClusterNode): SeenProxy[] {
  const { product, title, proxy, actions } = survey.definition;
  const { scope, found, explain } = readNode(survey, node);
  const result = evaluate(proxy?.servers ?? "", scope);
  const servers = result.known ? listedServersSchema.safeParse(result.value).data : undefined;
  const configured = proxy?.backends === undefined ? null : evaluate(proxy.backends, scope);
  const known = configured?.known ? (backendsSchema.safeParse(configured.value).data ?? []) : [];
  const backends = [...Map.groupBy(servers ?? [], ({ backend }) => backend)].map(([name, own]) => ({
    ...{ name, forLeader: null, port: "", servers: own },
    ...known.find((one) => one.name === name),
  }));
  const unread = configured?.known === false && backends.length > 0 ? describeUnreadPorts(title, found) : "";
  const unsupported = servers
    ? unread
    : `${title} runs, and cannot be checked: ${explain(proxy?.servers ?? "", result)}`;
  // A proxy's main process may leave its ports to a worker.
  const ports = known.flatMap(({ port }) => Number(port) || []);
  return readSeenServers(survey, node).map((one) => ({
    ...one,
    ports: [...one.ports, ...ports],
    product,
    drains: "drain" in actions,
    backends,
    unsupported,
  }));
}

function readLends(definition: Definition, scope: Scope): Pick<SeenServer, "lends"> {
  const lent = Object.entries(definition.discovery?.lends ?? {}).flatMap(([name, source]) => {
    const result = evaluate(source, scope);
    return result.known ? [[name, result.value]] : [];
  });
  return lent.length > 0 ? { lends: keepValid(definition, Object.fromEntries(lent)) } : {};
}

/** Returns the option values for a cluster file, leaving out defaults and values that no cluster file could contain. */
function keepValid(definition: Definition, values: Readonly<Record<string, unknown>>): Record<string, OptionValue> {
  const given = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === "bigint" ? Number(value) : value,
  ]);
  const valid = Object.entries(readOptionValues(definition, Object.fromEntries(given))).filter(
    ([name, value]) =>
      !sameValue(value, definition.options[name]?.default) && resolveOptions(definition, { [name]: value }).ok,
  );
  return Object.fromEntries(valid) as Record<string, OptionValue>;
}

/** The values of each node's probes. */
const listValues = memoizeLast(({ cluster, definition, readObservation }: Survey) =>
  cluster.nodes.map((node) => {
    const readings = Object.keys(definition.probes).map((probe) => [probe, readObservation(node.name, probe)] as const);
    const values = readings.flatMap(([probe, reading]) => (reading.seen ? [[variableOf(probe), reading.value]] : []));
    return { ...Object.fromEntries(values), node: describeNode(node) };
  }),
);

function readNode(survey: Survey, node: ClusterNode): NodeReading {
  const reading = readNodeLayout({ ...survey, node, baseline: {} }, Object.keys(survey.definition.probes), true);
  const peers = listValues(survey).filter((peer) => peer.node.name !== node.name);
  return { ...reading, scope: { peers, ...reading.scope } };
}

/**
 * Returns the node's name in the product's listing, which is in the first key of a binding's `match`. Returns null if there is none, or if
 * the name matches the host and so need not be declared.
 */
function findMember(survey: Survey, node: ClusterNode): string | null {
  const row = readNode(survey, node).scope.row as Row | undefined;
  if (!row) return null;
  for (const { match } of Object.values(survey.definition.bindings)) {
    const name = row[match[0] ?? ""];
    if (typeof name !== "string" || name === "") continue;
    return matchRow({ ...survey.cluster, nodes: [node] }, { name }, ["name"]).node ? null : name;
  }
  return null;
}

/** Returns the cluster with the member name that each node reports for itself, because a listing may use only these names. */
const addMembers = memoizeLast(
  (survey: Survey): Cluster => ({
    ...survey.cluster,
    nodes: survey.cluster.nodes.map((node) => ({ ...node, member: findMember(survey, node) })),
  }),
);

/** Describes each row of the bindings' listings that matches no checked host. It is for definitions that do not list their members. */
function listUnmatchedRows(survey: Survey, scope: Scope): string[] {
  return Object.values(survey.definition.bindings).flatMap(({ probe, rows: expression, match }) => {
    const rows = evaluate(expression, scope);
    if (!rows.known || !Array.isArray(rows.value)) return [];
    const unknown = (rows.value as Row[]).filter(
      (row) => !matchRow(survey.cluster, row, match).node && !matchRow(addMembers(survey), row, match).node,
    );
    return unknown.map((row) => {
      const names = [...new Set(match.map((key) => String(row[key] ?? "")))].filter((name) => name !== "");
      return `${probe} lists ${names.join(", ")}, which is not one of the checked hosts`;
    });
  });
}
