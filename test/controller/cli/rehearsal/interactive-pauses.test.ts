/**
 * A rehearsal in its own terminal: at a pause a person decides, in this or another terminal.
 *
 * @module-tag long
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { neededProgram } from "../../../../controller/rehearsal/programs.ts";
import { naming, until } from "../../../support/stage-processes.ts";
import { muster } from "../support/run-cli.ts";

/** A busy machine is many times slower. */
const TIMEOUT_MS = 240_000;
const CLUSTER = "cluster: lab\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator] }\n  e1: { roles: [engine] }\n";
const PROMPT = "Enter alone ends the rehearsal:";

let dir: string;
let terminal: ChildProcess;
let shown: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "muster-test-"));
  writeFileSync(join(dir, "lab.yaml"), CLUSTER);
  shown = "";
});
afterEach(async () => {
  terminal.kill();
  await until(
    () => naming(dir),
    (lines) => lines.length === 0,
    60_000,
  );
  rmSync(dir, { recursive: true, force: true });
});

function rehearseInTerminal(...args: string[]): void {
  const words = [neededProgram("controller/cli/main.ts"), "rehearse", "stop", "-f", join(dir, "lab.yaml"), ...args];
  const env = { ...process.env, TMPDIR: dir, TERM: "xterm" };
  terminal = spawn("script", ["-qec", [process.execPath, ...words].join(" "), "/dev/null"], { env });
  terminal.stdout?.on("data", (chunk: Buffer) => {
    shown += chunk.toString();
  });
}

/** The next search starts at what the terminal shows from here on. */
async function shows(text: string): Promise<void> {
  await until(
    () => shown,
    (all) => all.includes(text),
    120_000,
  );
  shown = shown.slice(shown.indexOf(text) + text.length);
}

/** According to the simulator's own record. */
function begun(): string[] {
  const kept = readdirSync(dir).find((name) => name.startsWith("muster-rehearsed-")) ?? "";
  const lines = readFileSync(join(dir, kept, "commands.jsonl"), "utf8")
    .trim()
    .split("\n");
  const commands = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  return commands.filter(({ event }) => event === "began").map(({ node, command }) => `${node} ${command}`);
}

it.skipIf(!existsSync("/usr/bin/script"))(
  "a listed choice is taken by its number, and what is decided at another terminal is followed",
  { timeout: TIMEOUT_MS },
  async () => {
    rehearseInTerminal("--speed", "40", "--fault", "e1:stop-fails");
    await shows("From another terminal: export MUSTER_CONTROLLER=");
    const address = /^[^;\s]+/.exec(shown)?.[0] ?? "";
    await shows("Type lab to continue:");
    terminal.stdin?.write("lab\r");
    await shows("1 run the command on e1 again");
    await shows(PROMPT);
    terminal.stdin?.write("1\r");
    await shows("PAUSED");
    await shows(PROMPT);
    expect(await muster(["abort", "lab", "--controller", address])).toMatchObject({ exit: 0 });
    await shows("Aborted");
    await shows(PROMPT);
    terminal.stdin?.write("\r");
    const [code] = await once(terminal, "exit");
    expect(code).toBe(1);
    expect(begun()).toEqual(["e1 atscale_stop", "e1 atscale_stop"]);
  },
);

it.skipIf(!existsSync("/usr/bin/script"))(
  "a refusal is repaired from another terminal and a pause by its key, and the run then succeeds",
  { timeout: 2 * TIMEOUT_MS },
  async () => {
    const faults = ["--fault", "e1:paused", "--fault", "e1:stop-hangs"];
    rehearseInTerminal("--speed", "60", "--yes", "--on-pause", "ask", ...faults);
    await shows("From another terminal: export MUSTER_CONTROLLER=");
    const address = /^[^;\s]+/.exec(shown)?.[0] ?? "";
    await shows("REFUSED");
    await shows(PROMPT);
    expect(await muster(["rehearse", "--clear", "e1:paused", "--controller", address])).toMatchObject({ exit: 0 });
    terminal.stdin?.write("p\r");
    // The phase's 10 minutes, on the clock of the person who waits.
    await shows("still running on e1 after 15 s");
    await shows("c2 clear e1:stop-hangs");
    await shows(PROMPT);
    terminal.stdin?.write("c2\r");
    await shows(PROMPT);
    terminal.stdin?.write("1\r");
    const [code] = await once(terminal, "exit");
    expect(code).toBe(0);
    expect(begun()).toEqual(["e1 atscale_stop", "c1 atscale_stop"]);
  },
);
