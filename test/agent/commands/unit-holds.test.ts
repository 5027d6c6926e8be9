/** Holds on real files, with a systemd that only answers. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { BootEntries } from "../../../agent/boot/boot-entries.ts";
import { UnitHolds } from "../../../agent/commands/unit-holds.ts";
import { openHoldFiles } from "../../../agent/systemd/hold-files.ts";
import type { UnitState } from "../../../agent/systemd/manager.ts";
import { silentLogger } from "../../../shared/log.ts";
import { loadBundled } from "../../simulation/products/model.ts";

function openHolds(product = "redis", entries: BootEntries = { units: [], others: [] }) {
  const definition = loadBundled(product);
  const root = mkdtempSync(join(tmpdir(), "muster-holds-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const systemd = { state: null as Partial<UnitState> | null, answers: true };
  const aliases: Record<string, string> = {};
  const manager = {
    reload: () => (systemd.answers ? Promise.resolve() : Promise.reject(new Error("no answer"))),
    state: async () => systemd.state as UnitState | null,
    resolveAlias: async (unit: string) => aliases[unit] ?? unit,
  };
  const rules = { definitions: new Map([[product, definition]]), pinnedOptions: {} };
  const holds = new UnitHolds({
    files: openHoldFiles(root),
    manager,
    rules,
    findBootEntries: async () => entries,
    log: silentLogger(),
    onChange: () => {},
  });
  const declareNode = (cluster = "db") => {
    const about = { product, roles: Object.keys(definition.roles), digest: definition.digest, options: {} };
    return { ...about, cluster, node: "a", keys: { id: null, port: null, member: null } };
  };
  const prepare = (action: string, parameters = {}, cluster = "db") =>
    holds.prepare({ id: `${cluster}.7/2/a/${action}/1`, node: declareNode(cluster), action, parameters });
  return { root, aliases, holds, systemd, prepare, node: declareNode() };
}

test("each unit of the node gets a drop-in whose condition fails while the file exists", async () => {
  const { root, holds, prepare } = openHolds();
  expect(await prepare("task.up", { hold: "yes" })).toBeNull();
  const files = globSync(`${root}/*/*`).sort();
  const name = "zz-held-by-muster-db.7:2:a:task.up:1.conf";
  expect(files).toEqual(["redis-sentinel", "redis-server"].map((unit) => `${root}/${unit}.service.d/${name}`));
  for (const file of files) expect(readFileSync(file, "utf8")).toContain(`[Unit]\nConditionPathExists=!${file}\n`);
  expect(holds.list()).toEqual(["db.7/2/a/task.up/1"]);
});

test("an alias is held under the unit's own name too, and a hold that its task deletes is put back", async () => {
  const { root, aliases, holds, prepare } = openHolds("galera");
  aliases["mariadb.service"] = "mysqld.service";
  await prepare("task.up", { hold: "yes" });
  const files = globSync(`${root}/*/*`).sort();
  expect(files.map((file) => file.split("/").at(-2))).toEqual(["mariadb.service.d", "mysqld.service.d"]);
  for (const file of files) rmSync(file);
  await holds.restore("db.7/2/a/task.up/1");
  expect(globSync(`${root}/*/*`).sort()).toEqual(files);
});

test("a hold that was lifted during its task is not put back", async () => {
  const { holds, prepare } = openHolds();
  await prepare("task.up", { hold: "yes" });
  await holds.lift(holds.list());
  await holds.restore("db.7/2/a/task.up/1");
  expect(holds.list()).toEqual([]);
});

test("only the node's own start lifts its hold, even if systemd cannot be reloaded", async () => {
  const { root, holds, systemd, prepare } = openHolds();
  await prepare("task.up", { hold: "yes" });
  await Promise.all([prepare("stop"), prepare("task.other"), prepare("start", {}, "db.other")]);
  expect(holds.list()).toHaveLength(1);
  systemd.answers = false;
  expect(await prepare("start")).toBeNull();
  expect(globSync(`${root}/*`)).toEqual([]);
});

test("a task is refused if the hold is not in force, or came too late", async () => {
  const { systemd, prepare } = openHolds();
  systemd.state = { mainPid: 7, activeState: "active" };
  expect(await prepare("task.up", { hold: "yes" })).toBe("something started redis-server.service before it was held");
  systemd.answers = false;
  expect(await prepare("task.up", { hold: "yes" })).toContain("its unit cannot be held: no answer");
});

const BOOT_HOLD = "db.7/boot/a/reboot/1";

test("a hold through a boot takes the site's own unit of AtScale, until the node's start", async () => {
  const { root, holds, prepare, node } = openHolds("atscale", { units: ["bi.service"], others: [] });
  expect(await holds.describeBoot(node)).toEqual({ node: "a", units: ["bi.service"], obstacle: "" });
  await holds.hold(BOOT_HOLD, node);
  expect(globSync("*/*", { cwd: root })).toEqual(["bi.service.d/zz-held-by-muster-db.7:boot:a:reboot:1.conf"]);
  await prepare("start");
  expect(holds.list()).toEqual([]);
});

test("nothing is held through a boot if something else may start the node", async () => {
  const { holds, node } = openHolds("singlestore", { units: [], others: ["/etc/rc.local"] });
  expect((await holds.describeBoot(node)).obstacle).toBe("/etc/rc.local may start SingleStore at boot");
  await expect(holds.hold(BOOT_HOLD, node)).rejects.toThrow("/etc/rc.local");
  expect(holds.list()).toEqual([]);
});

test("the reboot of Ocient's roll holds both units, and goes ahead if that fails", async () => {
  const { root, holds, systemd, prepare } = openHolds("ocient");
  systemd.answers = false;
  expect([await prepare("reboot"), holds.list()]).toEqual([null, []]);
  systemd.answers = true;
  expect(await prepare("reboot")).toBeNull();
  expect(globSync("*", { cwd: root }).sort()).toEqual(["lat.service.d", "rolehostd.service.d"]);
});

test("a hold that has lost one of its files, or the content of one, is broken until it is placed again", async () => {
  const { root, holds, systemd, node } = openHolds();
  await holds.hold(BOOT_HOLD, node);
  const [first = "", second = ""] = globSync(`${root}/*/*`);
  expect(holds.listBroken()).toEqual([]);
  rmSync(first);
  systemd.answers = false;
  expect(holds.listBroken()).toEqual([BOOT_HOLD]);
  await expect(holds.hold(BOOT_HOLD, node)).rejects.toThrow("no answer");
  expect(holds.list()).toEqual([BOOT_HOLD]);
  systemd.answers = true;
  writeFileSync(second, "");
  expect(holds.listBroken()).toEqual([BOOT_HOLD]);
  await holds.hold(BOOT_HOLD, node);
  expect([holds.list(), holds.listBroken()]).toEqual([[BOOT_HOLD], []]);
});
