/** A power loss leaves zeros at the end of the master's log. Each test follows the plan's advice, and counts the writes that survive. */
import { afterAll, expect, test } from "vitest";
import {
  countLost,
  database,
  flavor,
  limit,
  REFUSED,
  recreate,
  runMuster,
  runOnAll,
  runShell,
  signalWriter,
  variant,
} from "./scene.ts";

const LOGS = `/var/lib/${flavor}/appendonlydir`;

afterAll(() => recreate(), limit.timeout);

async function damageMaster(): Promise<void> {
  await recreate();
  await runShell("red-2", `until [ "$(cat ${LOGS}/*.incr.aof | wc -c)" -gt 1000 ]; do sleep 0.2; done`);
  await signalWriter("STOP");
  await runOnAll(`systemctl stop ${database.units.join(" ")}`);
  await runShell("red-1", `truncate -s -200 ${LOGS}/*.incr.aof; truncate -s +200 ${LOGS}/*.incr.aof`);
}

async function followAdvice(finding: string, flags: RegExp): Promise<void> {
  const refusal = await runMuster("start sessions --yes", REFUSED);
  expect(refusal).not.toContain("has the newest data");
  expect(refusal).toContain(finding);
  await runMuster(`start sessions --yes ${flags.exec(refusal)?.[0]}`);
}

test("a master with a damaged log is left out, and joins as a replica", limit, async () => {
  await damageMaster();
  await followAdvice("red-1 has a damaged copy", /--leader red-\d --without red-1/);
  await runShell("red-1", `mv ${LOGS} ${LOGS}.damaged`);
  await runMuster("start sessions --yes");
  expect(await countLost()).toBe(0);
});

test("a master whose log was repaired does not start first", limit, async () => {
  await damageMaster();
  await runShell(
    "red-1",
    `echo y | ${variant.server ? "/opt/conda/bin/" : ""}${flavor}-check-aof --fix ${LOGS}/*.manifest`,
  );
  await followAdvice("red-1 lacks writes", /--leader red-\d( --override [a-z-]+)+/);
  expect(await countLost()).toBe(0);
});
