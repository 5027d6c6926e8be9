import { chmodSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { Unreadable } from "../../../shared/inspection/inspection.ts";
import { describeUnit, onHost } from "../../support/inspected-host.ts";
import { calm, definition, folder, node, ports } from "../probes/support.ts";

const asRoot = test.runIf(process.getuid?.() === 0);

test("a program gets the unit's folder and variables, and its arguments and input as they are", async () => {
  const [at, text] = [folder(), `it's "$(false)"\n\\ -x`];
  const unit = describeUnit(["/bin/db"], { WorkingDirectory: at, Environment: [`A=${text}`] });
  const argv = ["/bin/sh", "-c", 'printf "%s|" "$PWD" "$A" "$0"; cat; exit 3', text];
  const ended = await onHost(unit, (host) => host.run(argv, { input: text }));
  expect(ended).toEqual({ exit: 3, stdout: [at, text, text, text].join("|"), stderr: "" });
});

test("no program gets the variables or the output of another, and a shell that ends is replaced", async () => {
  await onHost(describeUnit(["/bin/db"]), async (host) => {
    const run = (script: string, environment = {}) => host.run(["/bin/sh", "-c", script], { environment });
    await run("(sleep 0.2; echo late) &", { A: "1" });
    expect(await run('sleep 0.3; cat; printf "$A"')).toEqual({ exit: 0, stdout: "", stderr: "" });
    await expect(run("head -c 2000000 /dev/zero")).rejects.toThrow("printed more than 1 MiB");
    await expect(run("kill -9 $PPID")).rejects.toThrow("SIGKILL");
    expect(await run("printf again")).toMatchObject({ stdout: "again" });
  });
});

test("a program that hangs does not hold up the next one", async () => {
  await onHost(describeUnit(["/bin/db"], { WorkingDirectory: folder() }), async (host) => {
    await host.run(["mkfifo", "pipe"]);
    const [read] = await Promise.all([host.readFile("pipe"), host.run(["tee", "pipe"], { input: "next" })]);
    expect(read).toBe("next");
  });
});

test("files are read from the unit's folder, and a missing one is null", async () => {
  const at = folder();
  writeFileSync(join(at, "a: b"), Buffer.from([65, 0, 255, 66]), { mode: 0o600 });
  mkdirSync(join(at, "empty"));
  symlinkSync("gone", join(at, "link"));
  await onHost(describeUnit(["/bin/db"], { WorkingDirectory: at }), async (host) => {
    expect(await host.readBytes("a: b", 1, 2)).toEqual(Buffer.from([0, 255]));
    const file = { name: "a: b", type: "file", size: 4, mode: 0o600, owner: host.user };
    expect(await host.listFolder(".")).toMatchObject([file, { name: "empty", type: "folder" }]);
    expect(await host.listFolder("empty")).toEqual([]);
    const missing = [host.readFile("link"), host.stat("link"), host.listFolder("gone"), host.readBytes("gone", 0, 1)];
    expect(await Promise.all(missing)).toEqual([null, null, null, null]);
  });
});

asRoot("a link does not lead to what only root may read, and the unit's groups count", async () => {
  const at = folder();
  chmodSync(at, 0o755);
  writeFileSync(join(at, "secret"), "x", { mode: 0o640 });
  symlinkSync("secret", join(at, "config"));
  const read = (more: object) =>
    onHost(describeUnit(["/bin/db"], { User: "nobody", ...more }), (host) => host.readFile(join(at, "config")));
  await expect(read({})).rejects.toEqual(new Unreadable(`nobody cannot read ${at}/config: Permission denied`));
  expect(await read({ SupplementaryGroups: ["0"] })).toBe("x");
});

test("a program that hangs or is missing gives no result, and the temporary folder is removed", async () => {
  const unit = describeUnit(["/bin/db"]);
  await expect(onHost(unit, (host) => host.run(["sleep", "60"]), 50)).rejects.toThrow("sleep gave no answer");
  let temporary = "";
  const failing = onHost(unit, async (host) => {
    temporary = await host.makeTemporaryFolder();
    expect(existsSync(temporary)).toBe(true);
    await host.run(["/bin/no-such-server"]);
  });
  await expect(failing).rejects.toThrow("no-such-server");
  expect(existsSync(temporary)).toBe(false);
});

test.for([
  [["/opt/db", "$FLAGS"], {}],
  [["/usr/bin/numactl", "--interleave", "all", "/usr/bin/nice", "-n", "5", "/opt/db", "-f", "x"], {}],
  [["/usr/bin/env", "B=2", "/opt/db", "$FLAGS"], { environment: { B: "2" } }],
  [["/bin/sh", "-c", "exec /opt/db $FLAGS"], {}],
  [["/opt/python3", "-u", "/opt/db", "$FLAGS"], { interpreter: ["/opt/python3", "-u"] }],
] as const)("the server is found in %j", async ([command, more]) => {
  const unit = describeUnit(command, { Environment: ["FLAGS=-f x"] });
  const found = await onHost(unit, async (host) => host.findCommand(["db"]));
  expect(found).toMatchObject({ program: "/opt/db", args: ["-f", "x"], origin: "unit", ...more });
});

test.for([
  ["/opt/start.sh", "/opt/db"],
  ["/usr/bin/nice", "/opt/start.sh", "/opt/db"],
  ["/usr/bin/env", "-i", "/opt/db"],
  ["/bin/sh", "-c", ". /etc/db; /opt/db $FLAGS"],
])("the command behind %s %s is not guessed", async (command) => {
  await expect(onHost(describeUnit(command), async (host) => host.findCommand(["db"]))).rejects.toThrow(
    "does not show",
  );
});

async function probe(written: object, more: object) {
  const definitions = new Map([["toy", definition({ probes: { check: written } })]]);
  const readUnits = async () => [describeUnit(["/bin/true", "$FLAGS"], more)];
  return (await runProbe(node(), "check", ports({ definitions, readUnits }), calm())).yields;
}

const AS_UNIT = { asUnit: "db", run: ["/bin/sh", "-c", 'printf "%s|" "$A" "$@"', "sh"], format: "text" };
const NO_FILE = { EnvironmentFiles: [["/etc/no-such-file", false]] };

test("a command with asUnit gets the unit's variables, and its expanded command as arguments", async () => {
  const yields = await probe(AS_UNIT, { Environment: ["A=1", "FLAGS=-f 'a b'"] });
  expect(yields).toMatchObject({ value: { text: "1|/bin/true|-f|a b|" } });
});

test.for([
  ["echo muster-input installed /bin/true", true],
  ["echo muster-input installed /bin/true; false", false],
  ["echo muster-input installed /bin/true; echo muster-input other /etc", false],
  ["true", false],
] as const)(
  "a command with asUnit is reused only if it passes and states its inputs: %s",
  async ([script, isReused]) => {
    const written = { ...AS_UNIT, run: ["/bin/sh", "-c", `echo $$; ${script}`], format: "outcome" };
    const [first, second] = [await probe(written, {}), await probe(written, {})];
    expect(first).toMatchObject({ value: { lines: [expect.stringMatching(/^\d+$/)] } });
    expect(JSON.stringify(first) === JSON.stringify(second)).toBe(isReused);
  },
);

test.for([
  [AS_UNIT, NO_FILE, "EnvironmentFile is missing"],
  [AS_UNIT, { EnvironmentFiles: [["/etc", true]] }, "was not read"],
  [AS_UNIT, { RootDirectory: "/jail" }, "root directory"],
  [{ ...AS_UNIT, user: "daemon" }, { User: "nobody" }, "runs as nobody, not as daemon"],
  [{ needs: { unit: "db" } }, { NeedDaemonReload: true }, "run systemctl daemon-reload"],
] as const)("a probe that cannot know the next start is unknown: %#", async ([written, unit, reason]) => {
  expect(await probe(written, unit)).toMatchObject({ result: "unknown", reason: expect.stringContaining(reason) });
});

test.for([
  [NO_FILE, "the unit's EnvironmentFile is missing: /etc/no-such-file"],
  [{ LoadState: "masked" }, "the unit db is masked"],
  [{ ExecStartPre: [["/opt/a b", ["/opt/a b"], false]] }, "program missing or not executable: /opt/a b"],
] as const)("a unit that would not start is named: %j", async ([unit, says]) => {
  expect(await probe({ needs: { unit: "db" } }, unit)).toMatchObject({ value: { ok: false, says } });
});
