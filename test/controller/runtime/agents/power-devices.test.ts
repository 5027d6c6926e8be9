/** The fence agent is a script that writes files. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connectPower } from "../../../../controller/runtime/agents/power-devices.ts";
import { powerSchema } from "../../../../shared/config/power.ts";

function createDevice(script: string, secret = "\ufeffs3cret\r\n", within = "1m", more: object = {}) {
  const dir = mkdtempSync(join(tmpdir(), "muster-fence-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [agent, password] = [join(dir, "fence"), join(dir, "password")];
  writeFileSync(agent, `#!/bin/sh\n{ echo "$# arguments"; cat; } > "$0.in"\n${script}\n`, { mode: 0o755 });
  writeFileSync(password, secret);
  const h1 = { agent, within, options: { ipport: 623, lanplus: true, ...more }, secretFiles: { password } };
  return { ...connectPower(powerSchema.parse({ devices: { h1 } })).devices, input: `${agent}.in` };
}

test("options and secrets go to standard input, and no secret comes back", async () => {
  const { call, input } = createDevice('cat "$0.in" >&2; exit 1');
  expect(await call("h1", "on")).toEqual({ is: "unknown", reason: expect.stringContaining("with 1: password=*** ") });
  expect(readFileSync(input, "utf8")).toBe("0 arguments\naction=on\nipport=623\nlanplus=1\npassword=s3cret\n");
});

test("a switch that is off is left out in every spelling, and a 0 that the agent reads is sent", async () => {
  const off = { ssl_insecure: false, "ssl-insecure": "No", missing_as_off: 0, notls: "0", newer_switch: false };
  const { call, input } = createDevice("", "s3cret", "1m", { ...off, lanplus: false, cipher: 0, username: "no" });
  await call("h1", "status");
  expect(readFileSync(input, "utf8")).toContain("ipport=623\nlanplus=0\ncipher=0\nusername=no\npassword=");
});

test.each([
  ["echo 'Status: ON'", "on"],
  ["echo 'Status: OFF'; exit 2", "off"],
  ["echo 'cannot open file' >&2; exit 2", "unknown"],
  ["kill -9 $$", "unknown"],
  ["yes", "unknown"],
])("%s means %s", async (script, is) => {
  expect(await createDevice(script).call("h1", "status")).toMatchObject({ is });
});

test("a fence agent that hangs is ended with its children", async () => {
  const reading = await createDevice("sleep 600", "s3cret", "100ms").call("h1", "status");
  expect(reading).toEqual({ is: "unknown", reason: "fence gave no answer within 0.1 s" });
});

test("neither a secret nor an option can choose the action, and a password needs a file", async () => {
  const { call, input } = createDevice("", "s3cret\naction=off\n");
  expect(await call("h1", "status")).toMatchObject({ reason: expect.stringContaining("as one line") });
  expect(existsSync(input)).toBe(false);
  for (const options of [{ action: "off" }, { ip: "a\naction=off" }, { "action=off": 1 }, { password: "s3cret" }])
    expect(powerSchema.safeParse({ devices: { h1: { agent: "/fence", options } } }).success).toBe(false);
});
