/**
 * Drills: whatever went wrong, root on a controller's host still stops a cluster. Real processes, real TLS, a real nats-server. One drill
 * follows the other, on the same fleet.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { FleetIdentity } from "../../controller/access/fleet-identity.ts";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { joinFleet } from "../../shared/identity/join-fleet.ts";
import { LIMITS } from "../../shared/limits.ts";
import { stopNodeAs } from "./agent-calls.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

const YEAR_MS = 365 * 24 * 3600_000;
const AGENT = neededProgram("agent/main.ts");
let fleet: TestFleet;

beforeAll(async () => {
  fleet = await TestFleet.create(["h1", "h2"]);
  await fleet.startNats();
  await Promise.all([fleet.startController(), fleet.startAgent("h1"), fleet.startAgent("h2")]);
});
afterAll(() => fleet?.remove());

/** The cluster is up again for the next drill. */
async function stopsTheCluster(controller = "c1"): Promise<void> {
  await fleet.run(fleet.root(controller), "stop");
  await fleet.run(fleet.root(controller), "start");
}
const onHost = (host: string, args: readonly string[], input = "") =>
  execa(process.execPath, [AGENT, "--config", join(fleet.dir, `${host}.yaml`), ...args], { input });

test("the controller's clock is a year ahead", async () => {
  await fleet.stop("c1");
  await fleet.startController("c1", { clockMs: YEAR_MS });
  await stopsTheCluster();
  // A host whose clock is right can still join.
  const { token } = await fleet.root().call("Invite", { kind: "agent", name: "h7", who: "root" });
  await joinFleet({
    controller: fleet.addressOf("c1"),
    token,
    kind: "agent",
    name: "h7",
    files: fleet.certificateOf("h7"),
  });
  // The daemons' libraries for TLS ask the kernel for the time, which a test cannot change.
  const { ca, cert } = fleet.certificateOf("h7");
  const then = String(Math.floor((Date.now() + YEAR_MS) / 1000));
  expect((await execa("openssl", ["verify", "-attime", then, "-CAfile", ca, cert])).stdout).toContain("OK");
});

test("one agent obeys only an epoch that no controller can reach", async () => {
  await fleet.stop("c1");
  await stopNodeAs(fleet, "c1", "h2", { epoch: LIMITS.epochs });
  await fleet.startController();
  const ignored = await vi.waitFor(async () => {
    const { hosts } = await fleet.root().call("ListHosts", {});
    const said = hosts.find(({ host }) => host === "h2")?.degraded ?? "";
    expect(said).toContain("muster-agent accept-journal");
    return said;
  }, PATIENTLY);
  await onHost("h2", ["accept-journal", ignored.split(" ").at(-1) ?? ""]);
  await fleet.run(fleet.root(), "start");
  await stopsTheCluster();
});

test("NATS was started with an old list of users", { tags: ["long"] }, async () => {
  const users = join(fleet.dir, "users.conf");
  await fleet.stopNats();
  // With keys that nobody has any more.
  const old = readFileSync(users, "utf8").replaceAll(/[0-9a-f]{40}(?=\.key)/g, (key) => [...key].reverse().join(""));
  writeFileSync(users, old);
  await fleet.startNats();
  await fleet.leads();
  await stopsTheCluster();
});

test("a host was off for a year, and another controller has taken the place of the one that it knew", {
  tags: ["long"],
}, async () => {
  await fleet.stop("h1");
  await fleet.stop("c1");
  await fleet.enrol("controller", "c2");
  cpSync(join(fleet.stateOf("c1"), "identity/members.json"), join(fleet.stateOf("c2"), "identity/members.json"));
  new FleetIdentity(fleet.stateOf("c2")).remove("controller", "c1", "root", Date.now());
  await fleet.startController("c2");
  await fleet.startAgent("h1", { clockMs: -YEAR_MS });
  await stopsTheCluster("c2");
});

test("one controller is left, and NATS has lost the journal", { tags: ["long"] }, async () => {
  await fleet.stop("c2");
  await fleet.stopNats();
  rmSync(join(fleet.dir, "jetstream"), { recursive: true });
  await fleet.startNats("c2");
  await fleet.startController("c2");
  await stopsTheCluster("c2");
});

test("the authority's key is lost with all controllers' identities", { tags: ["long"] }, async () => {
  await fleet.stop("c2");
  rmSync(join(fleet.stateOf("c2"), "identity"), { recursive: true });
  await fleet.startController("c2");
  for (const host of ["h1", "h2"]) {
    const { token } = await fleet.root("c2").call("Invite", { kind: "agent", name: host, who: "root" });
    await onHost(host, ["join", fleet.addressOf("c2"), "--new-authority"], `${token}\n`);
    // As systemd does: the agent ends when it finds another certificate.
    await fleet.stop(host);
    await fleet.startAgent(host);
  }
  await stopsTheCluster("c2");
});
