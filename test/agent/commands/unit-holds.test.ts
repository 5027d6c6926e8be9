/** Holds on real files, with a systemd that only answers. */
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { UnitHolds } from "../../../agent/commands/unit-holds.ts";
import { openHoldFiles } from "../../../agent/systemd/hold-files.ts";
import type { UnitState } from "../../../agent/systemd/manager.ts";
import { silentLogger } from "../../../shared/log.ts";
import { loadBundled } from "../../simulation/products/model.ts";

const definition = loadBundled("redis");

function openHolds() {
  const root = mkdtempSync(join(tmpdir(), "muster-holds-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const systemd = { state: null as Partial<UnitState> | null, answers: true };
  const manager = {
    reload: () => (systemd.answers ? Promise.resolve() : Promise.reject(new Error("no answer"))),
    state: async () => systemd.state as UnitState | null,
  };
  const rules = { definitions: new Map([["redis", definition]]), pinnedOptions: {} };
  const holds = new UnitHolds({ files: openHoldFiles(root), manager, rules, log: silentLogger(), onChange: () => {} });
  const prepare = (action: string, parameters = {}, cluster = "db") => {
    const about = { product: "redis", roles: ["server", "sentinel"], digest: definition.digest, options: {} };
    const node = { ...about, cluster, node: "a", keys: { id: null, port: null, member: null } };
    return holds.prepare({ id: `${cluster}.7/2/a/${action}/1`, node, action, parameters });
  };
  return { root, holds, systemd, prepare };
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
