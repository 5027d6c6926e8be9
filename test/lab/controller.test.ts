/**
 * The controller and its NATS on a host: installed, and started by systemd as an unprivileged user.
 *
 * @module-tag long
 */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { findNatsServer } from "../../controller/rehearsal/find-nats-server.ts";
import { PRODUCT } from "../security/fleet.ts";
import { INSTALL, INSTALL_DEADLINE_MS } from "./agent-host.ts";
import { bootNodes, type Lab } from "./lab.ts";
import { describeOnRealHosts } from "./on-real-hosts.ts";

/** How long to wait for a condition, and how often to check it. */
const SOON = { timeout: 60_000, interval: 50 };

const CONTROLLER = "muster-controller.service";
const NATS = "muster-nats.service";

describeOnRealHosts("an installed controller on a real host", () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await bootNodes(2);
    for (const host of ["n1", "n2"]) await install(host, "controller");
    // Where the distribution's package installs it.
    await lab.copy(await findNatsServer(), "n1", "/usr/sbin/nats-server", "755");
  });
  afterAll(() => lab?.down());

  test("is ready with NATS on the same host, and neither has privileges", async () => {
    await lab.run("n1", ["systemctl", "start", NATS, CONTROLLER]);
    for (const unit of [NATS, CONTROLLER]) {
      // At the very first start NATS has no certificate yet, and systemd tries again after a second.
      await vi.waitFor(async () => expect((await shown(unit, "ActiveState")).ActiveState).toBe("active"), SOON);
      const { MainPID, User } = await shown(unit, "MainPID", "User");
      expect({ unit, User }).toEqual({ unit, User: "muster" });
      expect(await lab.run("n1", ["grep", "CapEff", `/proc/${MainPID}/status`])).toMatch(/\t0+$/);
    }
  });

  test("waits for NATS and reports that, and works once NATS is running", async () => {
    await lab.run("n1", ["systemctl", "stop", CONTROLLER, NATS]);
    await lab.run("n1", ["systemctl", "start", "--no-block", CONTROLLER]);
    await vi.waitFor(async () => expect((await shown(CONTROLLER, "StatusText")).StatusText).toMatch(/NATS/), SOON);
    const health = () => lab.run("n1", ["curl", "-sk", "-w", "%{http_code}", "https://127.0.0.1:7411/healthz"]);
    expect(await health()).toBe("waiting\n503");
    await lab.run("n1", ["systemctl", "start", NATS]);
    await vi.waitFor(async () => expect((await shown(CONTROLLER, "ActiveState")).ActiveState).toBe("active"), SOON);
    await vi.waitFor(async () => expect(await health()).toBe("ok\n200"), SOON);
    expect((await shown(CONTROLLER, "NRestarts")).NRestarts).toBe("0");
  });

  test("a second one joins without any configuration and takes over; then root on the first one's host can still command", {
    tags: ["long"],
  }, async () => {
    const invitation = await lab.run("n1", ["muster", "controller", "add", "n2"]);
    await lab.run("n2", ["muster-controller", "join", "n1:7410"], { input: invitation });
    await lab.run("n2", ["systemctl", "start", CONTROLLER]);
    await lab.run("n1", ["systemctl", "stop", CONTROLLER]);
    await vi.waitFor(() => applyAt("n2", "near"), SOON);
    await lab.run("n1", ["systemctl", "start", CONTROLLER]);
    await vi.waitFor(() => applyAt("n1", "next"), SOON);
    expect(await lab.run("n2", ["muster", "clusters"])).toMatch(/near[\s\S]*next/);
    await lab.run("n2", ["systemctl", "stop", CONTROLLER]);
  });

  test.runIf(process.env.MUSTER_LONG)(
    "a plan is refused while systemd can start no command, and runs once it can",
    async () => {
      const shell = (line: string) => lab.run("n1", ["sh", "-ec", line], { deadlineMs: INSTALL_DEADLINE_MS });
      // The definition arrives while the controller waits for NATS.
      await shell(`systemctl stop ${NATS}; systemctl restart ${CONTROLLER}`);
      const rollCall = "phases: [{ phase: Roll call, on: all, do: check-roll-call, why: test }, ";
      await lab.write("n1", "/etc/muster/products.d/door/product.yaml", PRODUCT.replace("phases: [", rollCall));
      await shell(`systemctl start ${NATS}`);
      await lab.write("n1", "/tmp/shop.yaml", "cluster: shop\nproduct: door\nnodes: { n1: { roles: [main] } }\n");
      await install("n1", "agent");
      await shell("mkdir -p /var/empty; touch /var/empty/n1");
      await vi.waitFor(() => shell("muster apply -f /tmp/shop.yaml"), SOON);
      await shell("muster host add n1 | muster-agent join n1:7410");
      await shell("systemctl mask muster-commands.slice; systemctl start muster-agent");
      await vi.waitFor(async () => expect(await shell("! muster plan stop shop 2>&1")).toContain("masked"), SOON);
      await shell("systemctl unmask muster-commands.slice");
      await vi.waitFor(() => shell("muster plan stop shop"), SOON);
      await shell("muster stop shop --yes --reason test; test ! -e /var/empty/n1");
      await vi.waitFor(async () => expect(await shell("systemctl --all --no-legend")).not.toContain("roll-call"), SOON);
    },
    300_000,
  );

  test("names the hosts that cannot reach NATS on loopback, and the line to fix it", { tags: ["long"] }, async () => {
    await lab.run("n1", ["sed", "-i", "s/0.0.0.0:4222/127.0.0.1:4222/", "/etc/muster/nats.conf"]);
    await lab.run("n1", ["systemctl", "restart", NATS]);
    await lab.write(
      "n1",
      "/tmp/far.yaml",
      "cluster: far\nproduct: atscale\nnodes: { db-7: { roles: [coordinator, engine] } }\n",
    );
    await vi.waitFor(() => lab.run("n1", ["muster", "apply", "-f", "/tmp/far.yaml"]), SOON);
    const hosts = await lab.run("n1", ["muster", "hosts"]);
    expect(hosts).toContain("the agents on db-7 cannot reach it");
    expect(hosts).toContain('listen: "0.0.0.0:4222"');
    expect(await lab.run("n1", ["muster", "status"])).toContain("NATS listens on loopback only");
    await lab.run("n1", ["systemctl", "restart", CONTROLLER]);
    const journal = ["journalctl", "--unit", CONTROLLER, "--output=cat", "--no-pager"];
    await vi.waitFor(
      async () => expect(await lab.run("n1", journal)).toContain("agents on db-7 cannot reach it"),
      SOON,
    );
  });

  /** From the programs that the test run has built: building them again takes half of the deadline. */
  async function install(host: string, role: string): Promise<void> {
    const built = `MUSTER_PROGRAMS=${process.env.MUSTER_PROGRAMS ?? ""}`;
    await lab.run(host, ["env", built, INSTALL, role], { deadlineMs: INSTALL_DEADLINE_MS });
  }

  async function applyAt(node: string, cluster: string): Promise<void> {
    const text = `cluster: ${cluster}\nproduct: atscale\nnodes: { n1: { roles: [coordinator, engine] } }\n`;
    await lab.write(node, "/tmp/cluster.yaml", text);
    await lab.run(node, ["muster", "apply", "-f", "/tmp/cluster.yaml"]);
  }

  async function shown(unit: string, ...properties: string[]): Promise<Record<string, string>> {
    const lines = await lab.run("n1", ["systemctl", "show", unit, ...properties.map((each) => `--property=${each}`)]);
    return Object.fromEntries(lines.split("\n").map((line) => line.split("=", 2)));
  }
});
