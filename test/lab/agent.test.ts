/**
 * The agent on a database host: installed, started by systemd, called over mutual TLS, with real units for its commands.
 */
import { status } from "@grpc/grpc-js";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { type Authority, makeAuthority } from "../support/certificates.ts";
import { AGENT, type Caller, callAgent, installAgent } from "./agent-host.ts";
import { bootNodes, type Lab } from "./lab.ts";
import { type AnyAction, daemonLives, hasBegun, letGo, starts } from "./labdb.ts";
import { describeOnRealHosts } from "./on-real-hosts.ts";

/** How long to wait for a condition, and how often to check it. */
const SOON = { timeout: 60_000, interval: 50 };

describeOnRealHosts("an installed agent on a real host", () => {
  let lab: Lab;
  let authority: Authority;
  let agent: Caller;
  /** Each test has its own database node, so that it does not see other tests' commands. */
  let db: string;
  let count = 0;

  beforeAll(async () => {
    [lab, authority] = await Promise.all([bootNodes(1), makeAuthority()]);
    await installAgent(lab, "n1", authority);
    await lab.run("n1", ["systemctl", "start", AGENT]);
    agent = callAgent(lab, "n1", await authority.issue("controller/c1"));
  });
  afterAll(async () => {
    agent?.[Symbol.dispose]();
    await Promise.all([lab?.down(), authority?.[Symbol.asyncDispose]()]);
  });
  beforeEach(() => {
    count += 1;
    db = `db${count}`;
  });

  test("answers as soon as systemd reports it as started, and runs its commands as units", async () => {
    await lab.run("n1", ["systemctl", "restart", AGENT]);
    expect(await agent.describe()).toMatchObject({ host: "n1", runner: "systemd" });
    expect(await shown(AGENT, "ActiveState")).toBe("active");
  });

  test.each([
    ["tell-root", "ROOT"],
    ["tell-user", "LABDB"],
    ["tell-login", "LABDB"],
  ] as const)("%s gets its secret, which neither systemd nor the agent's files hold", async (action, user) => {
    await agent.execute(db, action);
    await vi.waitFor(
      async () => expect(await agent.settle(db, action)).toMatchObject({ outcome: "EXITED", exitCode: 0 }),
      SOON,
    );
    const read = async (script: string) => (await lab.exec("n1", ["sh", "-c", script])).stdout;
    expect(await read(`cat /var/lib/muster/agent/commands/*${action}*`)).toContain(`${user}\nFAST\nS3CRET-OF-LABDB`);
    const kept = await read(
      "systemctl show 'muster-*'; journalctl -o export; grep -ra 's3cre[t]' /var/lib/muster /run/systemd/transient",
    );
    const scripts = await read("sed -n 's/^StandardInputData=//p' /run/systemd/transient/muster-* | base64 -d");
    expect(scripts).toContain("labdb.password");
    expect(kept + scripts).not.toContain("s3cret-of-labdb");
  });

  test("rejects a caller without a certificate, and one whose certificate is another authority's", async () => {
    await using other = await makeAuthority("somebody else");
    const { cert, key } = await other.issue("controller/c1");
    const { ca } = await authority.issue("user/unused");
    using stranger = callAgent(lab, "n1", { ca, cert, key }, false);
    using plain = callAgent(lab, "n1", undefined, false);
    await expect(stranger.describe()).rejects.toMatchObject({ code: status.UNAVAILABLE });
    await expect(plain.describe()).rejects.toMatchObject({ code: status.UNAVAILABLE });
    await expect(agent.describe()).resolves.toMatchObject({ host: "n1" });
  });

  test.each([
    { action: "start-well", ended: { outcome: "EXITED", exitCode: 0 } },
    { action: "start-badly", ended: { outcome: "EXITED", exitCode: 1 } },
    { action: "start-killed", ended: { outcome: "SIGNALLED", signal: "SIGKILL" } },
    { action: "limited-badly", ended: { outcome: "EXITED", exitCode: 7 } },
    {
      action: "limited-killed",
      ended: { outcome: "EXITED", exitCode: 137, reason: expect.stringContaining("SIGKILL") },
    },
  ] as const)(
    "a daemon lives on after $action, its unit's tidying, and the agent's restart and death",
    { tags: ["long"] },
    async ({ action, ended }) => {
      await agent.execute(db, action);
      await untilEnded(action, ended);
      expect(await daemonLives(lab, "n1", db)).toBe(true);

      await lab.run("n1", ["systemctl", "restart", AGENT]);
      expect(await agent.execute(db, action), "the same id again").toMatchObject(ended);
      await killAgent("KILL");
      expect(await agent.execute(db, action), "the same id after the agent's death").toMatchObject(ended);
      await agent.closeRun(db);
      await lab.exec("n1", ["systemctl", "reset-failed"]);
      expect(await daemonLives(lab, "n1", db)).toBe(true);
      expect(await starts(lab, "n1", db)).toBe(1);
    },
  );

  test("a command past its expected time continues; a request to terminate ends it, but not its daemon", async () => {
    await agent.execute(db, "start-slowly");
    await hasBegun(lab, "n1", db);
    await vi.waitFor(
      async () => expect((await agent.settle(db, "start-slowly")).startedMs).toBeLessThan(Date.now() - 1_000),
      SOON,
    );
    expect(await agent.settle(db, "start-slowly")).toMatchObject({ outcome: "RUNNING" });
    await agent.cancel(db, "start-slowly");
    await untilEnded("start-slowly", { outcome: "SIGNALLED", signal: "SIGTERM" });
    expect(await daemonLives(lab, "n1", db)).toBe(true);
  });

  test("a command continues while the agent is dead, and its exact result is known once the agent is back", async () => {
    await agent.execute(db, "start-slowly");
    await hasBegun(lab, "n1", db);
    await lab.run("n1", ["systemctl", "stop", AGENT]);
    await letGo(lab, "n1", db);
    const unit = await commandUnit(db);
    await vi.waitFor(async () => expect(await shown(unit, "ExecMainCode")).toBe("1"), SOON);
    await lab.run("n1", ["systemctl", "start", AGENT]);
    await untilEnded("start-slowly", { outcome: "EXITED", exitCode: 7 });
    expect(await daemonLives(lab, "n1", db)).toBe(true);
    expect(await starts(lab, "n1", db)).toBe(1);
  });

  test("a command that was running when the host was rebooted is interrupted, and the same id never starts it again", {
    tags: ["long"],
  }, async () => {
    await lab.run("n1", ["systemctl", "enable", AGENT]);
    await agent.execute(db, "start-slowly");
    await hasBegun(lab, "n1", db);
    const { boot } = await agent.describe();
    await lab.reboot("n1");
    expect((await agent.describe()).boot, "the agent sees the reboot").not.toBe(boot);
    await untilEnded("start-slowly", { outcome: "INTERRUPTED" });
    expect(await agent.execute(db, "start-slowly")).toMatchObject({ outcome: "INTERRUPTED" });
    expect(await starts(lab, "n1", db)).toBe(1);
  });

  test("a command that was running when the host lost power is interrupted, and the same id never starts it again", async () => {
    await agent.execute(db, "start-slowly");
    await hasBegun(lab, "n1", db);
    await lab.crash("n1");
    await lab.start("n1");
    await lab.run("n1", ["systemctl", "start", AGENT]);
    expect(await agent.execute(db, "start-slowly")).toMatchObject({ outcome: "INTERRUPTED" });
    expect(await starts(lab, "n1", db)).toBe(1);
  });

  test("an agent that hangs is restarted by the watchdog, and its command continues", { tags: ["long"] }, async () => {
    await lab.write(
      "n1",
      `/etc/systemd/system/${AGENT}.d/watchdog.conf`,
      "[Service]\nWatchdogSec=2\nTimeoutStopSec=2\n",
    );
    await lab.run("n1", ["systemctl", "daemon-reload"]);
    await lab.run("n1", ["systemctl", "restart", AGENT]);
    await agent.execute(db, "start-slowly");
    await hasBegun(lab, "n1", db);
    const { start } = await agent.describe();
    await killAgent("STOP");
    expect((await agent.describe()).start).not.toBe(start);
    expect(await agent.settle(db, "start-slowly")).toMatchObject({ outcome: "RUNNING" });
    await letGo(lab, "n1", db);
    await untilEnded("start-slowly", { outcome: "EXITED", exitCode: 7 });
  });

  async function untilEnded(action: AnyAction, ended: object): Promise<void> {
    await vi.waitFor(
      async () => expect(await agent.settle(db, action)).not.toMatchObject({ outcome: "RUNNING" }),
      SOON,
    );
    expect(await agent.settle(db, action)).toMatchObject(ended);
  }

  /** Signals the agent's process and waits until systemd has replaced it. */
  async function killAgent(signal: "KILL" | "STOP"): Promise<void> {
    const before = await shown(AGENT, "MainPID");
    await lab.run("n1", ["kill", "-s", signal, before]);
    await vi.waitFor(async () => {
      expect(await shown(AGENT, "MainPID")).not.toBe(before);
      expect(await shown(AGENT, "ActiveState")).toBe("active");
    }, SOON);
  }

  async function commandUnit(node: string): Promise<string> {
    const listed = await lab.run("n1", [
      "systemctl",
      "list-units",
      "--all",
      "--plain",
      "--no-legend",
      `muster-*${node}*`,
    ]);
    return listed.split(" ")[0] ?? "";
  }

  async function shown(unit: string, property: string): Promise<string> {
    return await lab.run("n1", ["systemctl", "show", unit, `--property=${property}`, "--value"]);
  }
});
