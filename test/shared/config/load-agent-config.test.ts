/** agent.yaml and the drop-ins beside it. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeHostCommand, loadPatching } from "../../../agent/commands/host-commands.ts";
import { checkConfig } from "../../../shared/config/check-installation.ts";
import { loadAgentConfig, loadCandidate } from "../../../shared/config/load-agent-config.ts";

/** Returns the folder. It has an empty agent.yaml, unless `files` has one. */
function save(files: Record<string, string | Buffer>): string {
  const folder = mkdtempSync(join(tmpdir(), "muster-drop-ins-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "agent.d"));
  for (const [name, text] of Object.entries({ "agent.yaml": "", ...files })) writeFileSync(join(folder, name), text);
  return folder;
}

const load = (files: Record<string, string | Buffer>) => loadAgentConfig(join(save(files), "agent.yaml"));
const task = (name: string) => `tasks:\n  ${name}: { run: [/bin/true] }\n`;

test("the files' settings add up, also within a map", () => {
  const { config } = load({
    "agent.yaml": `observeOnly: true\n${task("a")}pinnedOptions: { etcd: { user: etcd } }`,
    "agent.d/10-dba.yaml": `${task("b")}pinnedOptions: { etcd: { scheme: https } }`,
    "agent.d/join.yml": "join: { controller: 'db-admin:7410', tokenFile: /etc/muster/join.token }",
    "agent.d/empty.yaml": "# nothing yet\ntasks:\n",
  });
  expect(config).toMatchObject({ observeOnly: true, join: { controller: "db-admin:7410" } });
  expect(Object.keys(config.tasks)).toEqual(["a", "b"]);
  expect(config.pinnedOptions).toEqual({ etcd: { user: "etcd", scheme: "https" } });
});

test("a drop-in is read as people save it", () => {
  const windows = Buffer.from("\ufeffobserveOnly: yes\r\n", "utf16le");
  expect(load({ "agent.d/observe.yaml": windows }).config.observeOnly).toBe(true);
});

test("backups and temporary files are not read", () => {
  const names = ["a.yaml~", "a.yaml.dpkg-old", "a.yaml.rpmsave", ".#a.yaml", ".a.yaml.swp"];
  expect(load(Object.fromEntries(names.map((name) => [`agent.d/${name}`, task("a")]))).config.tasks).toEqual({});
});

test.for([
  ["observeOnly", "observeOnly: true", "observeOnly: false"],
  ["observeOnly", "observeOnly: true", "observeOnly: true"],
  ["products", "products: [/a]", "products: [/b]"],
  ["tasks.a.run", "tasks: { a: { run: [/bin/true] } }", "tasks: { a: { run: [/bin/false] } }"],
  ["nats.tls", "nats: { tls: false }", "nats: { tls: { ca: /a, cert: /b, key: /c } }"],
])("%s in two files is an error that names both: %s, %s", ([key, first, second]) => {
  const loading = () => load({ "agent.yaml": `\n${first}`, "agent.d/site.yaml": `\n\n${second}` });
  expect(loading).toThrow(new RegExp(`agent.d/site.yaml:3: ${key} is also set in \\S+/agent.yaml:2`));
});

test("the mistakes of all files are reported at once, each with its place", () => {
  const loading = () => load({ "agent.d/a.yaml": "\nobserveOnyl: true", "agent.d/b.yaml": "runner: fast" });
  expect(loading).toThrow(/a\.yaml:2: unknown key "observeOnyl".*b\.yaml:1: runner is "fast"/s);
});

test("a setting that cannot work is reported in the file that has it", () => {
  const loaded = load({
    "agent.yaml": "patching: { patchWithin: 2h }",
    "agent.d/a.yaml": "patching:\n  patch: [/etc]",
  });
  expect(() => checkConfig(loaded)).toThrow(/agent\.d\/a\.yaml:2: patching\.patch/);
});

test("a candidate is checked in place of its target, with the other files", () => {
  const folder = save({ "agent.yaml": task("a"), "agent.d/site.yaml": task("b"), new: task("b") });
  const loadAs = (target: string) => () => loadCandidate(join(folder, "new"), join(folder, target));
  expect(Object.keys(loadAs("agent.d/site.yaml")().config.tasks)).toEqual(["a", "b"]);
  expect(loadAs("agent.d/other.yaml")).toThrow("tasks.b.run is also set in");
  expect(loadAs("agent.yaml")).toThrow("tasks.b.run is also set in");
});

test.for(["agent.d", "agent.d/site.yaml"])("no command runs if others can write %s", (path) => {
  const folder = save({ "agent.yaml": "patching: { reboot: [/bin/true] }", "agent.d/site.yaml": "" });
  const findProblem = () => {
    const { config, sources } = loadAgentConfig(join(folder, "agent.yaml"));
    expect(sources).toContain(join(folder, path));
    return describeHostCommand(loadPatching(config, sources), "reboot").problem;
  };
  // The temporary folder of another user is never safe.
  const isRoot = process.getuid?.() === 0;
  expect(findProblem() === "").toBe(isRoot);
  chmodSync(join(folder, path), 0o777);
  expect(findProblem()).toContain(isRoot ? `chmod go-w ${join(folder, path)}` : "belongs to user");
});

test("a folder that only root can write is safe", () => {
  const { config } = load({ "agent.yaml": "patching: { reboot: [/bin/true] }" });
  expect(describeHostCommand(loadPatching(config, ["/bin/sh", "/usr/bin"]), "reboot").problem).toBe("");
});
