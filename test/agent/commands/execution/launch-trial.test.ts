import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createLaunchTrial } from "../../../../agent/commands/execution/launch-trial.ts";
import { systemAccounts } from "../../../../agent/host/accounts.ts";
import { HandClock } from "../../report/support.ts";

const OWN_USER = { user: null, login: false };

test("a trial names the program that may not run, and heartbeats notice its repair after a minute", async () => {
  const dir = mkdtempSync(join(tmpdir(), "muster-trial-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const program = join(dir, "stop");
  writeFileSync(program, "", { mode: 0o644 });
  const clock = new HandClock();
  const tryLaunch = createLaunchTrial(systemAccounts(), clock);
  const listDenied = async (): Promise<string[]> => [
    ...(await tryLaunch(OWN_USER, ["/bin/true", program], true)).keys(),
  ];
  expect(await listDenied()).toEqual([program]);
  chmodSync(program, 0o755);
  expect(await listDenied()).toEqual([program]);
  await clock.advance(61_000);
  expect(await listDenied()).toEqual([]);
});

test("a trial that fails for another reason vouches for no program", async () => {
  const tryLaunch = createLaunchTrial(systemAccounts(), new HandClock(), async () => 217);
  const problems = await tryLaunch(OWN_USER, ["/bin/true"], false);
  expect(problems.get("/bin/true")).toContain("a trial command as the agent's user failed (exit status 217)");
});
