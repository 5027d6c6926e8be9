import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runBounded } from "../../../agent/host/bounded-command.ts";
import { ProbeProcessGroups } from "../../../agent/host/probe-process-groups.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { calm, folder, isRunning, script, until } from "../probes/support.ts";

const run = (argv: [string, ...string[]], withinMs = 60_000, signal = calm()) =>
  runBounded({ argv, withinMs }, new ProbeProcessGroups(), signal);

test("an exit code and both streams come back as they were", async () => {
  const file = script(join(folder(), "tell"), "echo out; echo err >&2; exit 3");
  const ending = await run([file]);
  expect(ending).toEqual({ kind: "exited", truncated: false, raw: { exit: 3, stdout: "out\n", stderr: "err\n" } });
});

test("a command that ignores SIGTERM is killed at its deadline, with the grandchild that holds its output", async () => {
  const at = folder();
  const file = script(
    join(at, "stubborn"),
    `trap "" TERM; (trap "" TERM; echo $BASHPID > ${at}/grandchild; exec sleep 300) & echo $$ > ${at}/child; while :; do sleep 300; done`,
  );
  const ending = await run([file], 700);
  expect(ending).toMatchObject({ kind: "overdue", gone: true });
  for (const who of ["child", "grandchild"]) {
    const pid = readFileSync(join(at, who), "utf8").trim();
    await until(`the end of the ${who}`, () => !isRunning(pid));
  }
});

test("a grandchild that holds stdout open does not delay the probe, and is not left running", async () => {
  const at = folder();
  const file = script(join(at, "leaky"), `echo answer; sleep 300 & echo $! > ${at}/left; exit 0`);
  const ending = await run([file], 60_000);
  expect(ending).toMatchObject({ kind: "exited", raw: { exit: 0, stdout: "answer\n" } });
  const left = readFileSync(join(at, "left"), "utf8").trim();
  await until("the end of what was left", () => !isRunning(left));
});

test("a daemon that left the command's session is not touched", async () => {
  const at = folder();
  const file = script(
    join(at, "daemoniser"),
    `setsid bash -c 'echo $$ > ${at}/daemon; exec sleep 300' >/dev/null 2>&1 &\nwhile ! [ -s ${at}/daemon ]; do sleep 0.01; done`,
  );
  await run([file]);
  const daemon = readFileSync(join(at, "daemon"), "utf8").trim();
  try {
    expect(isRunning(daemon)).toBe(true);
  } finally {
    process.kill(Number(daemon), "SIGKILL");
  }
});

test("truncated errors are marked as truncated, because parsers search them for a cause", async () => {
  const file = script(
    join(folder(), "complaint"),
    "echo ok; head -c 2000000 /dev/zero | tr '\\0' x >&2; echo refused >&2",
  );
  expect(await run([file], 60_000)).toMatchObject({ kind: "exited", truncated: true, raw: { stdout: "ok\n" } });
});

test("hundreds of megabytes of output are drained and only the first mebibyte is kept", async () => {
  const file = script(join(folder(), "torrent"), "head -c 300000000 /dev/zero | tr '\\0' x; echo end >&2");
  const before = process.memoryUsage().rss;
  const ending = await run([file], 60_000);
  expect(ending).toMatchObject({ kind: "exited", truncated: true, raw: { exit: 0, stderr: "end\n" } });
  if (ending.kind !== "exited") throw new Error(ending.kind);
  expect(ending.raw.stdout.length).toBe(LIMITS.outputBytes);
  expect(process.memoryUsage().rss - before).toBeLessThan(150_000_000);
});

test("invalid UTF-8 bytes become replacement characters", async () => {
  const file = script(join(folder(), "binary"), "printf 'a\\xffb'");
  expect(await run([file])).toMatchObject({ kind: "exited", raw: { stdout: "a�b" } });
});

test("a missing and a forbidden file have different results", async () => {
  const at = folder();
  const forbidden = script(join(at, "forbidden"), "true", 0o644);
  expect(await run([join(at, "missing")])).toEqual({ kind: "not-started", code: "ENOENT" });
  expect(await run([forbidden])).toEqual({ kind: "not-started", code: "EACCES" });
});

test("a command line that cannot be run is not repeated in the result", async () => {
  expect(await run(["/bin/echo", "s3cret\0"])).toEqual({ kind: "not-started", code: "EINVAL" });
  expect(await run(["/bin/echo", "s3cret".repeat(1_000_000)])).toEqual({ kind: "not-started", code: "E2BIG" });
});

test("a command that was ended by a signal is reported as such", async () => {
  const file = script(join(folder(), "crasher"), "kill -SEGV $$");
  expect(await run([file])).toMatchObject({ kind: "signalled", signal: "SIGSEGV" });
});

test("it gets a small environment, no input and no terminal", async () => {
  vi.stubEnv("DB_PASSWORD", "s3cret");
  vi.stubEnv("LANG", "de_DE.UTF-8");
  onTestFinished(() => void vi.unstubAllEnvs());
  const file = script(join(folder(), "look"), "env | sort; cat; [ -t 1 ] && echo terminal; pwd");
  const ending = await run([file]);
  if (ending.kind !== "exited") throw new Error(ending.kind);
  const lines = ending.raw.stdout.trim().split("\n");
  const { username, homedir } = userInfo();
  expect(lines.filter((l) => !/^(_|SHLVL|PWD|TZ)=/.test(l))).toEqual([
    `HOME=${homedir}`,
    "LANG=C.UTF-8",
    `LOGNAME=${username}`,
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    `USER=${username}`,
    "/",
  ]);
});

test("aborting a probe ends its whole process group", async () => {
  const at = folder();
  const file = script(join(at, "long"), `sleep 300 & echo $! > ${at}/child; wait`);
  const stop = new AbortController();
  const ending = run([file], 60_000, stop.signal);
  await until("the child", () => existsSync(join(at, "child")) && readFileSync(join(at, "child"), "utf8").length > 1);
  stop.abort();
  expect(await ending).toEqual({ kind: "stopped" });
  const child = readFileSync(join(at, "child"), "utf8").trim();
  await until("the end of the child", () => !isRunning(child));
});

test("a command's output is read even if this process was paused just as the command ended", async () => {
  const at = folder();
  const file = script(
    join(at, "list"),
    `echo $$ > ${at}/pid; while ! [ -e ${at}/go ]; do sleep 0.01; done; echo answer`,
  );
  const running = run([file]);
  await until("it runs", () => readFileSync(join(at, "pid"), { encoding: "utf8", flag: "a+" }).endsWith("\n"));
  const pid = Number(readFileSync(join(at, "pid"), "utf8"));
  // Another child has ended: the next turn reports both its output and its end. In that turn the command ends too, and its end is reported
  // with the other's, before the turn that reads its output. By then, the time for its last output is over.
  const other = spawn("/bin/echo", ["x"]);
  other.stdout.once("data", () => {
    writeFileSync(join(at, "go"), "");
    standStillUntil(() => isZombie(pid));
  });
  other.once("exit", () => {
    const until = performance.now() + 500;
    standStillUntil(() => performance.now() > until);
  });
  standStillUntil(() => isZombie(other.pid ?? 0));
  expect(await running).toMatchObject({ kind: "exited", raw: { exit: 0, stdout: "answer\n" } });
});

function standStillUntil(holds: () => boolean): void {
  while (!holds());
}
const isZombie = (pid: number) => /\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
