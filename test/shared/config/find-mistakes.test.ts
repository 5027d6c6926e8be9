import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pino } from "pino";
import { afterAll, expect, test } from "vitest";
import { agentConfigSchema } from "../../../shared/config/agent.ts";
import { checkConfig, logMistakes } from "../../../shared/config/check-installation.ts";
import { controllerConfigSchema } from "../../../shared/config/controller.ts";
import { listWrongSettings } from "../../../shared/config/find-mistakes.ts";
import { loadConfig } from "../../../shared/config/load-config.ts";
import { notificationsSchema } from "../../../shared/config/notifications.ts";

const folder = mkdtempSync(join(tmpdir(), "muster-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));
const file = join(folder, "daemon.yaml");

function save(text: string): string {
  writeFileSync(file, `products: []\n${text}\n`);
  return file;
}
const agent = (text: string, installed = "") => loadConfig(agentConfigSchema, save(text), installed);
const controller = (text: string) => loadConfig(controllerConfigSchema, save(text), "");
const patch = (words: string, installed = "") => agent(`patching: { patch: [${words}] }`, installed);
const ups = (setting: string) => controller(`ups: { name: u, passwordFile: ${file}, ${setting} }`);
const device = (program: string) => controller(`power: { devices: { h1.example.com: { agent: ${program} } } }`);

test.each<readonly [() => Parameters<typeof checkConfig>[0], string]>([
  [() => patch("/bin/true upgrade"), "commas between the words: [/bin/true, upgrade]"],
  [() => patch("/bin/sh /opt/patch"), "commas between the words"],
  [() => patch("/usr/bin"), "is not a file"],
  [() => patch(file), "is not executable"],
  [() => patch("/absent/patch", file), "install it"],
  ...["&&", "||", "|", ";", "&", ">", "2>&1", ">>/tmp/log", "update;", "$HOME", "$(date)", "~/x"].map(
    (word) => [() => patch(`/bin/true, "${word}", b`), `the argument "${word}"`] as const,
  ),
  [() => agent('power: { powerOff: [/bin/sh, -c, sync, "&&", halt] }'), "power.powerOff has the argument"],
  [() => agent("tls: { ca: ~/ca.pem, cert: /a, key: /b }"), "no shell expands"],
  [() => agent(`state: ${file}`), "name a folder"],
  [() => agent("listen: 0.0.0.0:74200"), "up to 65535"],
  [() => device("/usr/sbin/fence_ipmilan -P"), "under options"],
  [() => controller("alertmanager: { url: 'http://ann:pw@am:9093' }"), "write `user` and `passwordFile`"],
  [() => controller("notifications: { receivers: { a: { type: json, url: 'https://ann@h/' } } }"), "has a login"],
  [
    () => controller(`alertmanager: { url: 'http://am', user: ann, passwordFile: ${file}, tokenFile: ${file} }`),
    "has two logins",
  ],
  [() => ups("startAtCharge: 0.8"), "write 80%"],
  [() => ups("clusters: all"), "leave the key out for all clusters, or write [all]"],
  [() => ups('clusters: ["*"]'), "no cluster can be called"],
  [() => ups("clusters: [shop pay]"), "no cluster can be called"],
  [() => ups("tls: { ca: /usr }"), "name the file"],
  [() => controller("notifications: { receivers: { a: { type: slack, urlFile: /a, clusters: all } } }"), "[all]"],
])("--check refuses mistake %#, and a daemon starts and logs it", (load, said) => {
  const loaded = load();
  expect(() => checkConfig(loaded)).toThrow(`${file}:2: `);
  expect(() => checkConfig(loaded)).toThrow(said);
  const logged: string[] = [];
  logMistakes(loaded, pino({}, { write: (line) => logged.push(line) }));
  expect(logged.map((line) => JSON.parse(line))).toMatchObject([{ file, line: 2 }]);
});

test.each([
  () => patch('/bin/sh, -c, "a && b > $LOG;"'),
  () => patch('/usr/bin/env, find, /boot, -exec, ls, "{}", ";"'),
  () => patch('/bin/true, "--exclude=kernel*", "libc6>=2.36", Dpkg::Options::=--force-confold'),
  () => ups("clusters: [all]"),
  () => ups("clusters: shop"),
  () => ups("startAtCharge: 0"),
])("--check accepts setting %# without a warning", (load) => {
  expect(checkConfig(load())).toEqual([]);
});

test.each([
  [() => patch("/absent/patch"), "install it"],
  [() => patch("/absent/My Tools/patch"), "install it"],
  [() => device("/absent/fence_ipmilan"), "install it"],
  [() => patch('/bin/true, "a && b"'), "no shell reads it"],
])("--check of a file that is not installed yet only warns of setting %#", (load, said) => {
  expect(checkConfig(load())).toEqual([expect.stringContaining(said)]);
});

test.each(["80", '"80"', "80%", "80 %", "80 percent"])("%s is a charge of 80%%", (text) => {
  expect(ups(`startAtCharge: ${text}`).config.ups?.startAtCharge).toBe(80);
});

test.each(["101%", "-1", "most", '"80,5%"', '""', "null"])("%s is not a charge", (text) => {
  expect(() => ups(`startAtCharge: ${text}`)).toThrow("write a percentage");
});

test("a receiver may choose the problems of Muster itself", () => {
  const { receivers } = notificationsSchema.parse({
    receivers: { a: { type: "json", url: "https://h/@team", clusters: ["_fleet", "bi"] } },
  });
  expect(listWrongSettings({ notifications: { receivers } })).toEqual([]);
  expect(listWrongSettings({ ups: { clusters: ["_fleet"] } })).toHaveLength(1);
});
