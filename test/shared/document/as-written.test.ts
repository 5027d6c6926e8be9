/** Each way of writing something is judged by the plain way of writing the same. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { optionsHere } from "../../../agent/options-here.ts";
import { planOptions } from "../../../controller/cli/commands/plan-flags.ts";
import { checkFile } from "../../../controller/cli/offline/check-file.ts";
import { offlinePlan } from "../../../controller/cli/offline/offline-plan.ts";
import { loadCapture } from "../../../controller/cluster/plan/capture-file.ts";
import { withRunOptions } from "../../../controller/cluster/plan/run-options.ts";
import { loadCluster } from "../../../shared/cluster/load-cluster.ts";
import { resolveNodeName, warnOfNearAgents } from "../../../shared/cluster/names.ts";
import { agentConfigSchema } from "../../../shared/config/agent.ts";
import { checkConfig } from "../../../shared/config/check-installation.ts";
import { controllerConfigSchema } from "../../../shared/config/controller.ts";
import { loadConfig } from "../../../shared/config/load-config.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { parsers } from "../../../shared/parsers/registry.ts";
import { loadProducts } from "../../../shared/products/load-products.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
const folder = createTemporaryFolder(afterAll);

function save(content: string | Buffer): string {
  writeFileSync(join(folder, "a.yaml"), content);
  return join(folder, "a.yaml");
}
const load = (content: string | Buffer) => loadCluster(save(content), definitions);
const read = (content: string | Buffer) => ({ ...load(content).cluster, fileDigest: "" });

const BI = "cluster: bi\nproduct: atscale\nnodes:\n  c: { roles: [coordinator] }\n  e: &e { roles: [engine] }\n";
const ETCD =
  "cluster: kv\nproduct: etcd\nnodes: { a: { roles: [member] }, b: { roles: [member] }, c: { roles: [member] } }\noptions:\n  othersWithin: ";
const paste = (text: string): string => text.replaceAll(" ", "\u00a0");

test.each<[string, (text: string) => string | Buffer]>([
  ["UTF-16 from PowerShell", (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["UTF-16 big-endian", (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["no-break spaces", paste],
  ["no-break spaces as indentation", (text) => text.replaceAll(/^ +/gm, paste)],
  ["zero-width spaces", (text) => text.replaceAll(":", "\u200b:")],
  ["a code fence", (text) => ["```yaml", text, "```\n"].join("\n")],
  ["lines that end in CR", (text) => text.replaceAll("\n", "\r")],
])("%s: cluster files, configuration, captures and output are read alike", (_, change) => {
  expect(read(change(BI))).toEqual(read(BI));
  expect(loadConfig(agentConfigSchema, save(change("# mine\nnats:\n  replicas: 3\n")), "").config.nats.replicas).toBe(
    3,
  );
  const { cluster, definition } = load(BI);
  const capture = save(change('cluster: bi\ntaken: now\nnodes:\n  E:\n    services: { exit: "3", stdout: 007 }\n'));
  expect(loadCapture(capture, cluster, definition).nodes).toEqual({
    e: { services: { exit: 3, stdout: "007", stderr: "" } },
  });
  expect(parseListing(readText(save(change(`${LISTING} Maintenance mode: on\n`))))).toMatchObject({
    value: { paused: true },
  });
});

test.each([
  ["UTF-16 without a byte order mark", Buffer.from(BI, "utf16le")],
  ["not UTF-8", Buffer.from(paste(BI), "latin1")],
])("the refusal of a file says that it is %s", (cause, bytes) => {
  expect(() => load(bytes)).toThrow(cause);
});

test("a comment in a Windows code page does no harm", () => {
  expect(read(Buffer.from(`# Müller\n${BI}`, "latin1"))).toEqual(read(BI));
});

const LISTING = readFileSync(new URL("../../fixtures/patroni/01-healthy-list.out", import.meta.url), "utf8");
const parseListing = (stdout: string) => parsers.patronictl?.({ exit: 0, stdout, stderr: "" });

test.each([
  ["patronictl", "Member\tRole\tState\tTL\na\tLeader\trunning\t1", "STATE\tROLE\tMEMBER \tTL\nrunning\tLeader\ta\t1"],
  ["memsql-databases", "Database\tState\na\tonline", "State\tDatabase\nonline\ta"],
])("%s finds tab-separated columns by their names", (name, usual, other) => {
  const parse = (stdout: string) => parsers[name]?.({ exit: 0, stdout, stderr: "" });
  expect(parse(other)).toEqual({ ...parse(usual), ok: true });
});

test("a damaged line about maintenance mode is not read as off", () => {
  expect(parseListing(`${LISTING} Maintenance mode: o`)).toMatchObject({ ok: false });
});

test.each([
  ["approval: stop", "approval: [stop]"],
  ["approval: [Stop]", "approval: [stop]"],
  ["approval: yes", "approval: true"],
  ["needs: wh", "needs: [wh]"],
  ["needs:\noptions:\n#  enginePort: 1", ""],
  ["---\n", ""],
  ["options: { balancer: yes }", "options: { balancer: true }"],
  ['options: { enginePort: "16" }', "options: { enginePort: 0x10 }"],
  ["  f: { <<: *e, host: h }", "  f: { roles: [engine], host: h }"],
  ["  f: { roles: engine }", "  f: *e"],
  ["  f: { roles: [Engine] }", "  f: *e"],
  ["  f: { roles: [\u00a0engine] }", "  f: *e"],
  ["  04: *e", '  "04": *e'],
  ['  f: { roles: [engine], port: "3307" }', "  f: { roles: [engine], port: 3307 }"],
  ["  f: { roles: [engine], id: 3471005E55 }", '  f: { roles: [engine], id: "3471005E55" }'],
])("%j means %j", (written, plain) => {
  expect(read(BI + written)).toEqual(read(BI + plain));
});

test("a product may be written as it is printed", () => {
  expect(read(BI.replace("atscale", "AtScale"))).toEqual(read(BI));
});

test("one anchor serves 110 nodes", () => {
  const aliases = Array.from({ length: 110 }, (_, i) => `  q${i}: *q\n`).join("");
  expect(read(`${BI}  q: &q { roles: [query-engine] }\n${aliases}`).nodes).toHaveLength(113);
});

test.each([
  ["30 min", "30m"],
  ["1 h 30 min", "1h30m"],
  ["1.5 Hours", "90m"],
  ["2d", "48h"],
  ["120s", "120s"],
])("the duration %s is %s", (written, plain) => {
  expect(read(ETCD + written).options.othersWithin).toBe(plain);
});

test.each(["90", "1:30", "1M", "1.500 s", "1,5 h", "1 h 30", "-5 min"])("the duration %s is refused", (written) => {
  expect(() => read(ETCD + written)).toThrow(/:5: option othersWithin .*write a duration/);
});

test.each([
  [`---\n${BI}`, /:7: .*one cluster per file/],
  ["// mine\nneeds: a", /begin a comment with #/],
  ["approval:", /:6: approval is empty/],
  ["approval: stpo", /write one of: .*stop/],
  ["needs: a, b", /write a list/],
  ["options: { balancer: 1 }", /write true or false/],
  ["  f: { roles: [engine], host: }", /host is empty/],
  ['  f: { roles: [engine], port: "3,307" }', /write a number/],
  ["n\0e\0e\0d\0s\0", /:6: .*mix of encodings/],
])("%j is refused with its cause", (written, cause) => {
  expect(() => read(BI + written)).toThrow(cause);
});

test.each(["a\u00a0b", "yes"])("the valid text %j keeps its meaning", (member) => {
  expect(read(`${BI}  f: { roles: [engine], member: ${member} }`).nodes[2]?.member).toBe(member);
});

test("an empty section of a configuration switches nothing on", () => {
  const readConfig = (text: string) => loadConfig(controllerConfigSchema, save(text), "").config;
  expect(readConfig("rehearsal:\ntls:\nhttp:\nagents:\n  addresses:")).toEqual(readConfig("---\n"));
  expect(() => readConfig("products:")).toThrow("products is empty");
  expect(readConfig('http: off\nlogLevel: WARN\nnats: { servers: a:1, replicas: "3" }')).toEqual(
    readConfig("http: false\nlogLevel: warn\nnats: { servers: [a:1], replicas: 3 }"),
  );
});

test.each(["007", "1.10", "12e3", "42"])("%s in pinnedOptions and --set is read by the type of its option", (text) => {
  const { cluster, definition: atscale } = load(BI);
  const option = { why: "", perRun: true } as const;
  const options = {
    t: { ...option, type: "text", pattern: ".+", default: "x" },
    n: { ...option, type: "number", min: 0, default: 0 },
  } as const;
  const definition = { ...atscale, options };
  const { config } = loadConfig(agentConfigSchema, save(`pinnedOptions: { atscale: { t: ${text}, n: ${text} } }`), "");
  const node = { product: "atscale", options: {}, keys: { port: null } } as Parameters<typeof optionsHere>[0];
  expect(optionsHere(node, definition, config)).toEqual({ t: text, n: Number(text) });
  const { set } = planOptions({ set: [`t=${text}`, `n=${text}`] });
  expect(withRunOptions({ ...cluster, options: {} }, definition, set).options).toEqual({ t: text, n: Number(text) });
});

test("check warns of hosts that may be one, and of no others", () => {
  const hosts = ["db-3", "db-3.example.com", "c.example.com", "x.east", "x.west", "10.0.0.1", "10.0.0.2"];
  const { warnings } = checkFile(
    save(BI + hosts.map((host, i) => `  n${i}: { roles: [query-engine], host: ${host}, id: A${i} }\n`).join("")),
  );
  expect(warnings.flatMap((warning) => /.*(?= may be one host)/.exec(warning) ?? [])).toEqual([
    "c and c.example.com",
    "db-3 and db-3.example.com",
  ]);
});

test("--leader takes the short name of the only node that fits", () => {
  const file = save(`${BI}  f.example.com: *e`);
  const planWith = (leader: string) =>
    offlinePlan({ verb: "stop", file, capture: null, options: planOptions({ leader }) });
  expect(planWith("F")).toEqual({ ...planWith("f.example.com"), refused: [] });
});

test.each(["x", "x.north", "e.example.com", "10"])("no node is guessed for %s", (typed) => {
  const others = ["x.east", "x.west", "10.0.0.1"].map((name) => `  ${name}: { roles: [query-engine] }\n`);
  expect(resolveNodeName(read(BI + others.join("")), typed)).toBe(typed);
});

test.each([
  ["DB-01", true],
  ["db-01.example.com", true],
  ["db01", true],
  ["db-02", false],
])("the agent %s is named for the host db-01: %s", (agent, isNamed) => {
  expect(
    warnOfNearAgents(["db-01"], new Map([[agent, {}]]))
      .join()
      .includes(agent),
  ).toBe(isNamed);
});

test.each([
  ["pinnedOptions: { atscale: { usr: bi } }", /"usr".*did you mean user/],
  ["pinnedOptions: { AtScale: { user: bi } }", /AtScale has no effect/],
  ["tls: { ca: /absent/ca, cert: /absent/cert, key: /absent/key }", /tls.ca is .absent.ca, which does not exist/],
  ["host: bi-01\u00a0", /host contains a no-break space/],
])("--check warns of %s", (text, warning) => {
  expect(checkConfig(loadConfig(agentConfigSchema, save(text), "")).join()).toMatch(warning);
});
