import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProbe } from "../../../../agent/probes/run-probe.ts";
import { SYSTEMCTL } from "../../../../shared/definition/probe-kind.ts";
import { calm, definition, folder, node, ports, script } from "../support.ts";

const options = { unit: { type: "text", default: "toyd", pattern: "[a-z]+", why: "." } };
const units = definition({ options, probes: { service: { unit: "{unit}" } } });

test("a unit's state comes from the simulated host's systemctl", async () => {
  const sysroot = folder();
  mkdirSync(join(sysroot, "usr/bin"), { recursive: true });
  script(
    join(sysroot, SYSTEMCTL),
    'for unit; do :; done; echo "Id=$unit.service"; echo ActiveState=active; echo SubState=running; echo MainPID=7; echo "Result=$*" >&2',
  );
  const at = ports({ definitions: new Map([["toy", units]]), rehearsal: { sysroot } });
  const answer = await runProbe(node(), "service", at, calm());
  expect(answer.yields).toMatchObject({
    result: "seen",
    value: { unit: "toyd.service", active: "active", sub: "running", mainPid: 7, loaded: "unknown" },
  });
  expect(answer.raw?.stderr).toBe(
    "Result=show --property=Id,LoadState,ActiveState,SubState,MainPID,Result,NRestarts,TimeoutStopUSec -- toyd\n",
  );
});

test.each([
  ["ActiveState=failed\n", "failed"],
  [null, "active"],
])("systemctl is started only if the bus gives no answer: %j", async (shown, active) => {
  const sysroot = folder();
  mkdirSync(join(sysroot, "usr/bin"), { recursive: true });
  script(join(sysroot, SYSTEMCTL), "echo ActiveState=active");
  const at = ports({ definitions: new Map([["toy", units]]), rehearsal: { sysroot }, showUnit: async () => shown });
  expect((await runProbe(node(), "service", at, calm())).yields).toMatchObject({ value: { active } });
});

test("a failing systemctl is unknown, with its message", async () => {
  const sysroot = folder();
  mkdirSync(join(sysroot, "usr/bin"), { recursive: true });
  script(join(sysroot, SYSTEMCTL), "echo 'Failed to connect to bus: Host is down' >&2; exit 1");
  const at = ports({ definitions: new Map([["toy", units]]), rehearsal: { sysroot } });
  expect((await runProbe(node(), "service", at, calm())).yields).toEqual({
    result: "unknown",
    reason: "systemctl exited with 1: Failed to connect to bus: Host is down",
  });
});

test("without a simulated systemctl the host's own is used: the unit is seen or unknown, never stopped by default", async () => {
  const at = ports({ definitions: new Map([["toy", units]]) });
  const { yields } = await runProbe(node({ options: { unit: "nosuchunit" } }), "service", at, calm());
  if (yields.result === "seen") expect(yields.value).toMatchObject({ loaded: "not-found" });
  else expect(yields.reason).toMatch(/systemctl/);
});
