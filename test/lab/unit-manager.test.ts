/**
 * Commands started as the agent does it, over D-Bus, on a real host; checked by their effects and by systemctl.
 *
 * @module-tag long
 */
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { StartReply, UnitState } from "../../agent/systemd/manager.ts";
import { bootNodes, type Lab } from "./lab.ts";
import { ACTIONS, type Action, daemonLives, installLabDb, START } from "./labdb.ts";
import { describeOnRealHosts } from "./on-real-hosts.ts";

/** How long to wait for a condition, and how often to check it. */
const SOON = { timeout: 60_000, interval: 50 };
const WATCH_UNIT = fileURLToPath(new URL("watch-unit.ts", import.meta.url));
const RUN_UNIT = fileURLToPath(new URL("run-unit.ts", import.meta.url));

describeOnRealHosts("a command started over D-Bus", () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await bootNodes(1);
    await installLabDb(lab, "n1");
  });
  afterAll(() => lab?.down());

  test.each([
    { action: "start-well", ended: { activeState: "active", execMainCode: 1, execMainStatus: 0 } },
    { action: "start-badly", ended: { activeState: "failed", execMainCode: 1, execMainStatus: 1 } },
    { action: "start-killed", ended: { activeState: "failed", execMainCode: 2, execMainStatus: 9 } },
  ] as const)(
    "$action: systemd tells exactly how it ended, and the daemon it left lives on",
    async ({ action, ended }) => {
      const { reply, state } = await runUnit(`muster-${action}.service`, ["db", action]);
      expect(reply).toEqual({ reply: "queued" });
      expect(state).toMatchObject(ended);
      expect(await daemonLives(lab, "n1", "db")).toBe(true);
    },
  );

  test("it runs in the commands' slice without the agent's limits", async () => {
    await runUnit("muster-limits.service", ["limits", "start-well"]);
    const limits = await shown("muster-limits.service", "Slice", "MemoryMax", "CPUQuotaPerSecUSec");
    expect(limits).toEqual({ Slice: "muster-commands.slice", MemoryMax: "infinity", CPUQuotaPerSecUSec: "infinity" });
  });

  test("it has the environment that it was given, each value whole", async () => {
    await runUnit("muster-environment.service", ["environment", "start-well"]);
    const daemon = (await lab.run("n1", ["cat", "/var/lib/labdb/environment/daemon"])).trim();
    const variables = (await lab.run("n1", ["cat", `/proc/${daemon}/environ`])).split("\0");
    expect(variables).toEqual(expect.arrayContaining(["HOME=/root", "GREETING=a b"]));
  });

  test("its output is in the file that was named, which is only ever appended to", async () => {
    await lab.write("n1", "/var/log/muster-output.service.log", "from before\n");
    await runUnit("muster-output.service", ["output", "start-well"]);
    expect(await lab.run("n1", ["cat", "/var/log/muster-output.service.log"])).toBe(
      "from before\nlabdb: output started",
    );
  });

  test("its arguments are unchanged, also if systemd has reloaded the unit before it starts", async () => {
    const unit = "muster-arguments.service";
    const words = [";", "a; b", "$HOME", "$$", `\${HOME}`, "it's", '"', "\\n", "`id`", "%n", "", "a\nb", "é", "*"];
    const script = 'printf "<%s>" "$@"; readlink /proc/self/fd/0';
    await lab.run("n1", [process.execPath, RUN_UNIT, unit, "/bin/sh", "-c", script, "sh", ...words]);
    await lab.run("n1", ["sh", "-c", `systemctl daemon-reload; systemctl restart ${unit} || true`]);
    const line = `${words.map((word) => `<${word}>`).join("")}/dev/null`;
    expect(await lab.run("n1", ["cat", `/var/log/${unit}.log`])).toBe(`${line}\n${line}`);
  });

  test("a second one with the same name is refused while the first one's unit exists", async () => {
    await runUnit("muster-twice.service", ["twice", "start-well"]);
    expect((await runUnit("muster-twice.service", ["twice", "start-well"])).reply).toEqual({ reply: "exists" });
  });

  test("each start and end of a unit that is listened to is heard, and of no other", async () => {
    for (const name of ["some-db", "other-db"])
      await lab.write("n1", `/etc/systemd/system/${name}.service`, "[Service]\nExecStart=/bin/sleep infinity\n");
    await lab.run("n1", ["systemctl", "daemon-reload"]);
    const [file = "", ...args] = lab.entering("n1");
    const listening = execa(file, [...args, process.execPath, WATCH_UNIT, "some-db.service"], { reject: false });
    const heard: string[] = [];
    createInterface({ input: listening.stdout }).on("line", (line) => heard.push(line));
    await vi.waitFor(() => expect(heard).toEqual(["listening"]), SOON);
    for (const words of ["start other-db some-db", "kill --signal=KILL other-db some-db"]) {
      const before = heard.length;
      await lab.run("n1", ["systemctl", ...words.split(" ")]);
      await vi.waitFor(() => expect(heard.length).toBeGreaterThan(before), SOON);
    }
    expect(new Set(heard)).toEqual(new Set(["listening", "some-db.service"]));
    await lab.run("n1", ["pkill", "-f", WATCH_UNIT]);
    await listening;
  });

  async function runUnit(
    unit: string,
    [node, action]: [string, Action],
  ): Promise<{ reply: StartReply; state: UnitState | null }> {
    const argv = [process.execPath, RUN_UNIT, unit, START, node, ...ACTIONS[action]];
    return JSON.parse(await lab.run("n1", argv));
  }

  async function shown(unit: string, ...properties: string[]): Promise<Record<string, string>> {
    const lines = await lab.run("n1", ["systemctl", "show", unit, ...properties.map((each) => `--property=${each}`)]);
    return Object.fromEntries(lines.split("\n").map((line) => line.split("=", 2)));
  }
});
