/** @module-tag long */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { AgentHome, Caller } from "../agent/support/agent-process.ts";
import { natsScene } from "../support/nats.ts";

const INSTALL = fileURLToPath(new URL("../../systemd/install.sh", import.meta.url));

let root: string;
const install = (role: string) => execFileSync(INSTALL, [role], { env: { ...process.env, DESTDIR: root } });
const list = (folder: string) => readdirSync(join(root, folder)).sort();

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "muster-agent-only-"));
  install("agent");
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

test("a host with only an agent gets the agent, and no controller, simulator or command line", () => {
  expect(list("usr/bin")).toEqual(["muster-agent"]);
  expect(list("usr/lib/muster")).toEqual([
    "after-stop",
    "agent",
    "node",
    "package.json",
    "patch-apt",
    "patch-dnf",
    "proto",
    "shared",
  ]);
  // The name of each source precedes its code.
  const sources = execFileSync("grep", ["-rhoE", "--include=*.js", "^// .*\\.ts$", join(root, "usr/lib/muster")], {
    encoding: "utf8",
  });
  expect(sources).toContain("// agent/run-agent.ts");
  expect(sources).not.toMatch(/^\/\/ (controller|test)\//m);
});

test("the installed agent reports over NATS and runs a command of a product that only this host defines", async () => {
  await using nats = await natsScene();
  const server = await nats.start();
  const bus = await nats.connect(server);
  const heartbeat = new Promise<string>((resolve) => {
    bus.subscribe("muster.agent.*", ({ subject }) => resolve(subject), nats.signal);
  });
  const home = new AgentHome("", server.url);
  onTestFinished(() => home.remove());
  const { address } = await home.start([join(root, "usr/bin/muster-agent")]);
  const caller = new Caller(address, home.folder);
  onTestFinished(() => caller.close());
  expect(await heartbeat).toBe("muster.agent.h1");
  await caller.execute("c.1/0/n1/mark/1");
  expect(await caller.ended("c.1/0/n1/mark/1")).toMatchObject({ outcome: "EXITED", exitCode: 0 });
  expect(home.marks()).toBe(1);
});

test("the installed agent runs through a link in another folder", () => {
  symlinkSync(join(root, "usr/bin/muster-agent"), join(root, "link"));
  expect(execFileSync(join(root, "link"), ["--help"], { encoding: "utf8" })).toContain("muster-agent");
});

test("installing one part again on a host that has both keeps the other", () => {
  for (const role of ["controller", "agent"]) {
    install(role);
    expect(list("usr/lib/muster")).toEqual(expect.arrayContaining(["agent", "controller"]));
  }
});
