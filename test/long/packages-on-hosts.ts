/** What installing, upgrading and removing packages does to a host, to its agent, and to a command that runs meanwhile. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { AGENT, type Caller, callAgent, configureAgent } from "../lab/agent-host.ts";
import { bootNodes, type Lab } from "../lab/lab.ts";
import { daemonLives, hasBegun, letGo, starts } from "../lab/labdb.ts";
import { describeOnRealHosts } from "../lab/on-real-hosts.ts";
import { type Authority, makeAuthority } from "../support/certificates.ts";
import { renumbered, TOOLS } from "../support/packages.ts";

const NEWER = "99.0.0";
const SOON = { timeout: 60_000, interval: 100 };
/** Unpacking 110 MB on a busy machine. */
const DEADLINE = { deadlineMs: 120_000 };
const PARTS = ["muster-runtime", "muster-agent"];

/** `fileOf`: a package of the clone's version. `scratch`: a folder for others. Hosts can read both. */
export function describePackagesOnHosts(fileOf: (name: string, suffix: string) => string, scratch: () => string): void {
  describeOnRealHosts("packages on a host", () => {
    let lab: Lab;
    let authority: Authority;
    let agent: Caller;
    const is = async (host: string, state: "active" | "enabled") =>
      (await lab.exec(host, ["systemctl", `is-${state}`, AGENT])).exitCode === 0;
    const debs = () => PARTS.map((name) => fileOf(name, "deb"));
    const there = async (path: string) => (await lab.exec("n1", ["test", "-e", path])).exitCode === 0;

    beforeAll(async () => {
      [lab, authority] = await Promise.all([bootNodes(2), makeAuthority()]);
      agent = callAgent(lab, "n1", await authority.issue("controller/c1"));
    });
    afterAll(async () => {
      agent?.[Symbol.dispose]();
      await Promise.all([lab?.down(), authority?.[Symbol.asyncDispose]()]);
    });

    test("are installed by apt without a network; they start nothing, and say how to", {
      timeout: 180_000,
    }, async () => {
      const said = await lab.run("n1", ["apt-get", "install", "-y", ...debs()], DEADLINE);
      expect(said).toContain("systemctl enable --now muster-agent");
      expect([await is("n1", "active"), await is("n1", "enabled")]).toEqual([false, false]);
    });

    test("are upgraded and downgraded while a command runs: it goes on, once, and its result is known", {
      timeout: 300_000,
    }, async () => {
      await configureAgent(lab, "n1", authority);
      const configured = await lab.run("n1", ["cat", "/etc/muster/agent.yaml"]);
      await lab.run("n1", ["systemctl", "enable", "--now", AGENT]);
      await agent.execute("db1", "start-slowly");
      await hasBegun(lab, "n1", "db1");
      const newer = await Promise.all(debs().map((deb) => renumbered(deb, NEWER, scratch())));
      for (const files of [newer, debs()]) {
        const { start } = await agent.describe();
        await lab.run("n1", ["dpkg", "--install", ...files], DEADLINE);
        await vi.waitFor(async () => expect((await agent.describe()).start).not.toBe(start), SOON);
        expect(await agent.settle("db1", "start-slowly")).toMatchObject({ outcome: "RUNNING" });
      }
      expect(await lab.run("n1", ["cat", "/etc/muster/agent.yaml"])).toBe(configured);
      await letGo(lab, "n1", "db1");
      await vi.waitFor(
        async () => expect(await agent.settle("db1", "start-slowly")).toMatchObject({ outcome: "EXITED", exitCode: 7 }),
        SOON,
      );
      expect(await starts(lab, "n1", "db1")).toBe(1);
    });

    test("are not purged while a command runs, and never end a database", { timeout: 180_000 }, async () => {
      await agent.execute("db2", "start-slowly");
      await hasBegun(lab, "n1", "db2");
      const refused = await lab.exec("n1", ["dpkg", "--purge", ...PARTS], DEADLINE);
      expect(refused.exitCode).not.toBe(0);
      expect(refused.stderr).toMatch(/Kept \/var\/lib\/muster\/agent[\s\S]*db2.*start-slowly/);
      expect([await is("n1", "active"), await there("/usr/bin/muster-agent")]).toEqual([false, false]);
      expect(await there("/var/lib/muster/agent/ledger")).toBe(true);

      await letGo(lab, "n1", "db2");
      await vi.waitFor(() => lab.run("n1", ["dpkg", "--purge", ...PARTS], DEADLINE), SOON);
      expect([await there("/var/lib/muster"), await there("/etc/muster/agent.yaml")]).toEqual([false, false]);
      for (const db of ["db1", "db2"]) expect(await daemonLives(lab, "n1", db)).toBe(true);
    });

    test("do the same as .rpm", { timeout: 300_000 }, async () => {
      // Debian's own packages are unknown to rpm, so it cannot check dependencies here.
      const rpm = (...words: string[]) =>
        lab.run("n2", [join(TOOLS, "rpm"), "--dbpath", "/var/lib/rpm-of-the-lab", "--nodeps", ...words], DEADLINE);
      const rpms = PARTS.map((name) => fileOf(name, "rpm"));
      expect(await rpm("--install", ...rpms)).toContain("systemctl enable --now muster-agent");
      expect(await is("n2", "active")).toBe(false);
      await configureAgent(lab, "n2", authority);
      await lab.run("n2", ["systemctl", "enable", "--now", AGENT]);
      using caller = callAgent(lab, "n2", await authority.issue("controller/c1"));
      await caller.execute("db3", "start-slowly");
      await hasBegun(lab, "n2", "db3");
      const { start } = await caller.describe();
      await rpm("--upgrade", "--replacepkgs", ...rpms);
      await vi.waitFor(async () => expect((await caller.describe()).start).not.toBe(start), SOON);
      expect(await caller.settle("db3", "start-slowly")).toMatchObject({ outcome: "RUNNING" });
      expect(await lab.run("n2", ["cat", "/etc/muster/agent.yaml"])).toContain("host: n2");

      expect(await rpm("--erase", "muster-agent")).toMatch(/go on[\s\S]*db3.*start-slowly/);
      expect([await is("n2", "active"), await is("n2", "enabled")]).toEqual([false, false]);
      expect(await daemonLives(lab, "n2", "db3")).toBe(true);
      await lab.run("n2", ["test", "-e", "/var/lib/muster/agent/ledger"]);
    });
  });
}
