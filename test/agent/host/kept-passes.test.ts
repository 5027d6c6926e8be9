import { setTimeout as sleep } from "node:timers/promises";
import { execa, execaSync } from "execa";
import { expect, onTestFinished, test, vi } from "vitest";
import { KEPT_FOR_MS } from "../../../agent/host/kept-passes.ts";
import type { UnitProperties } from "../../../agent/systemd/read-units.ts";
import type { ValidatorInputs } from "../../../shared/inspection/inspection.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { describeUnit, onHost } from "../../support/inspected-host.ts";
import { folder } from "../probes/support.ts";

const FILES = `umask 022; mkdir -p etc/conf.d old lib data; cp /bin/true server; echo 'exit 0' >wrapper; chmod +x wrapper
echo a >etc/main; echo b >old/main; echo a >etc/optional; echo a >module; ln -s etc current; ln -s current/main config`;
const INPUTS: ValidatorInputs = {
  programs: ["./server"],
  settings: ["config", "etc/conf.d", "etc/absent", "etc/optional"],
  installed: ["module"],
  present: ["data"],
};

interface Attempt {
  readonly unit?: Partial<UnitProperties>;
  readonly question?: string;
  /** A script that runs while the validator does. */
  readonly meanwhile?: string;
  readonly onValidated?: () => void;
}

/** `validate` returns the number of the run whose result it got. */
async function prepare(inputs: ValidatorInputs | null = INPUTS) {
  const cwd = folder();
  const change = (script: string) => execa("sh", ["-ec", script], { cwd });
  await change(FILES);
  // No pass is kept for files that are younger than a tick of the kernel's clock.
  await sleep(60);
  let runs = 0;
  const validate = ({ unit, question = "", meanwhile, onValidated }: Attempt = {}): Promise<number> =>
    onHost(
      describeUnit(["/db"], { WorkingDirectory: cwd, Environment: [`LD_LIBRARY_PATH=${cwd}/lib`], ...unit }),
      (host) =>
        host.validate({
          command: host.findCommand(["db"]),
          question: [question],
          run: async () => {
            if (meanwhile) await change(meanwhile);
            onValidated?.();
            return ++runs;
          },
          listInputs: async () => inputs,
        }),
    );
  return { change, validate };
}

test("a pass serves again, also after its settings were written again and other files have changed", async () => {
  const { change, validate } = await prepare();
  await validate();
  await change("echo a >new; chmod 644 new; mv new etc/main; touch data/table etc/other");
  expect(await validate()).toBe(1);
});

/** Replaces the wall clock until the test ends. */
function mockWallClock(read: (nowMs: number) => number): void {
  const { now } = Date;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => read(now()));
  onTestFinished(() => clock.mockRestore());
}

test("a pass is kept although the agent had to wait for a CPU right after it read the wall clock", async () => {
  const { validate } = await prepare();
  let hasStalled = false;
  const stallOnce = (nowMs: number): number => {
    if (hasStalled || !new Error().stack?.includes("takeProof")) return nowMs;
    hasStalled = true;
    // The steady clock, which is read next, is then this far ahead.
    return nowMs - 60_000;
  };
  expect([await validate({ onValidated: () => mockWallClock(stallOnce) }), await validate()]).toEqual([1, 1]);
  expect(hasStalled).toBe(true);
});

test("no pass is kept if the clock was set back to before the files were written", async () => {
  const { validate } = await prepare();
  const onValidated = (): void => mockWallClock((nowMs) => nowMs - 60_000);
  expect([await validate({ onValidated }), await validate()]).toEqual([1, 2]);
});

const CHANGES = [
  "cp -p etc/main time; echo b >etc/main; touch -r time etc/main",
  "cp -p module time; echo b >module; touch -r time module",
  "touch etc/absent",
  "touch etc/conf.d/new",
  "rm etc/optional",
  "chmod 600 etc/main",
  "ln -sfn old current",
  "mv etc gone; mv old etc",
  "cp /bin/false server",
  "ln -s $(ldd server | grep -o '/[^ ]*/libc.so.6') lib/",
  "rmdir data",
];

test.for(CHANGES)("the validator runs again after: %s", async (script) => {
  const { change, validate } = await prepare();
  expect([await validate(), await validate()]).toEqual([1, 1]);
  await change(script);
  expect(await validate()).toBe(2);
});

test.for(CHANGES)("no pass is kept if this happens during the validation: %s", async (meanwhile) => {
  const { validate } = await prepare();
  expect([await validate({ meanwhile }), await validate()]).toEqual([1, 2]);
});

test.for<Attempt>([
  { question: "other" },
  { unit: { Environment: ["A=1"] } },
  { unit: { ExecStart: [["/db", ["/db", "--flag"], false]] } },
])("a pass does not serve %j", async (other) => {
  const { validate } = await prepare();
  expect([await validate(), await validate(other), await validate()]).toEqual([1, 2, 1]);
});

test.for([null, { programs: ["./wrapper"] }, { programs: ["true"] }, { programs: [], settings: ["/proc/version"] }])(
  "nothing is kept with the inputs %j",
  async (inputs) => {
    const { validate } = await prepare(inputs);
    expect([await validate(), await validate()]).toEqual([1, 2]);
  },
);

test.runIf(process.getuid?.() === 0).for(["etc", "module"])(
  "losing the group that may read %s ends a pass",
  async (path) => {
    const { change, validate } = await prepare();
    await change(`chmod o= ${path}; sleep 0.06`);
    const unit = { User: "nobody", SupplementaryGroups: ["0"] };
    expect([await validate({ unit }), await validate({ unit })]).toEqual([1, 1]);
    expect(await validate({ unit: { User: "nobody" } })).toBe(2);
  },
);

/** Prints how often the validator ran for two validations, the first of which also ran each script. */
const VALIDATE_TWICE = `import { execSync } from "node:child_process";
import { describeUnit, onHost } from "${new URL("../../support/inspected-host.ts", import.meta.url)}";
for (const script of process.argv.slice(1)) {
  let runs = 0;
  const run = async () => (++runs === 1 ? String(execSync(script)) : "");
  const validator = { question: [script], run, listInputs: async () => (${JSON.stringify(INPUTS)}) };
  const unit = describeUnit(["/db"], { WorkingDirectory: process.cwd() });
  for (const _ of [1, 2]) await onHost(unit, (host) => host.validate({ ...validator, command: host.findCommand(["db"]) }));
  console.log(runs);
}`;

const canMount = process.getuid?.() === 0 && !execaSync("unshare", ["-m", "true"], { reject: false }).failed;

test.runIf(canMount)("a mount during the validation ends a pass only if it lies on the way to an input", async () => {
  const { change } = await prepare();
  await change("mkdir other 'etc/conf.d/a b'; sleep 0.06");
  const cwd = (await change("pwd")).stdout;
  const runs = {
    "mount -t tmpfs none other": "1",
    "umount other": "1",
    // Only the link `current` leads to this file.
    "mount --bind old/main etc/main": "2",
    "umount etc/main": "2",
    "mount --bind old 'etc/conf.d/a b'": "2",
    "mount --bind old etc": "2",
  };
  const argv = ["-m", process.execPath, "--input-type=module", "-e", VALIDATE_TWICE, ...Object.keys(runs)];
  expect((await execa("unshare", argv, { cwd })).stdout.split("\n")).toEqual(Object.values(runs));
});

test("a pass ends with the validator's folder", async () => {
  const { change, validate } = await prepare({ programs: [] });
  expect([await validate(), await validate()]).toEqual([1, 1]);
  await change('rm -r "$PWD"');
  expect(await validate()).toBe(2);
});

test("a pass expires, and gives way to newer ones", async () => {
  const { validate } = await prepare({ programs: [] });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  await validate();
  vi.advanceTimersByTime(KEPT_FOR_MS);
  expect([await validate(), await validate()]).toEqual([2, 2]);
  for (let i = 0; i < LIMITS.keptPasses; i++) await validate({ question: `${i}` });
  expect(await validate()).toBe(LIMITS.keptPasses + 3);
});
