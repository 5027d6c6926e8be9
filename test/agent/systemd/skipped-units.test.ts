/** A skipped unit becomes active without its own start. The lab of AtScale checks that on a real systemd. */
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SkippedUnits } from "../../../agent/systemd/skipped-units.ts";

const OWN_START = "/opt/atscale/bin/atscale_start";

/** `ran`: the programs that this systemd has executed. It reads drop-ins at a reload, like the real one. */
function openSystemd(differences: Record<string, unknown> = {}, { hangs = false, hasLaterDropIn = false } = {}) {
  const root = mkdtempSync(join(tmpdir(), "muster-skipped-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const unit: Record<string, unknown> = {
    ...{ ActiveState: "inactive", ConditionResult: false, ConditionTimestampMonotonic: 5n, Job: [0, "/"] },
    ...{ BindsTo: [], ExecStart: [[OWN_START]], ExecStop: [["/opt/atscale/bin/atscale_stop"]], ...differences },
  };
  const ran: unknown[] = [];
  const listFiles = (): string[] => globSync("*/*", { cwd: root });
  let nowMs = 0;
  const units = new SkippedUnits(
    {
      read: async (name, _type, property) => (name === "bi.service" ? unit[property] : "inactive"),
      async reload() {
        unit.ExecStart = [[listFiles().length > 0 && !hasLaterDropIn ? "/bin/true" : OWN_START]];
      },
      async start() {
        if (!hangs) ran.push(...(unit.ExecStart as string[][]).flat());
        Object.assign(unit, hangs ? { Job: [7, "/"] } : { ActiveState: "active" });
      },
      cancelJob: async () => void Object.assign(unit, { Job: [0, "/"] }),
    },
    {
      now: () => nowMs,
      async sleep(ms) {
        nowMs += ms;
      },
    },
    root,
  );
  return { unit, ran, listFiles, activate: () => units.activate("bi.service") };
}

test("a skipped unit becomes active, and has its own start again afterwards", async () => {
  const { unit, ran, listFiles, activate } = openSystemd();
  expect(await activate()).toBe(true);
  expect([ran, unit.ActiveState, unit.ExecStart, listFiles()]).toEqual([["/bin/true"], "active", [[OWN_START]], []]);
});

test.for([{ ActiveState: "failed" }, { ConditionResult: true }, { ConditionTimestampMonotonic: 0n }, { ExecStop: [] }])(
  "a unit with %o is left alone",
  async (differences) => {
    const { ran, activate } = openSystemd(differences);
    expect([await activate(), ran]).toEqual([false, []]);
  },
);

test.for([
  { differences: { BindsTo: ["data.mount"] }, setup: {}, error: "bound to data.mount" },
  { differences: {}, setup: { hasLaterDropIn: true }, error: "must not run a second time" },
  { differences: {}, setup: { hangs: true }, error: "still inactive" },
])("nothing runs, and no job or file is left: $error", async ({ differences, setup, error }) => {
  const { unit, ran, listFiles, activate } = openSystemd(differences, setup);
  await expect(activate()).rejects.toThrow(error);
  expect([ran, unit.Job, listFiles()]).toEqual([[], [0, "/"], []]);
});
