/** No pause is left without a timer that ends it. */
import { Duplex } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ProgramHost } from "../../../shared/products/bundled-programs.ts";
import { run } from "../../../shared/products/pgbouncer/program.ts";

/** Returns the tools and the console's commands in their order, and any error. */
async function listPauseSteps(startTimer: () => string | null): Promise<string[]> {
  const steps: string[] = [];
  const connect = async () =>
    new Duplex({
      read() {},
      write(packet, _, done) {
        steps.push(...(String(packet).match(/PAUSE|RESUME/) ?? []));
        this.push("Z\0\0\0\x05I");
        done();
      },
    });
  const tryTool = async (tool: string) => {
    steps.push(tool);
    return tool === "systemd-run" ? startTimer() : null;
  };
  const args = ["pool", "/nowhere", "1", "pause", "shop", "30", "/agent"];
  await run(args, { connect, tryTool } as unknown as ProgramHost).catch((error: Error) => steps.push(error.message));
  return steps;
}

test("the timer comes first, and without it nothing is paused", async () => {
  expect(await listPauseSteps(() => null)).toEqual(["systemctl", "systemd-run", "PAUSE"]);
  expect(await listPauseSteps(() => "Access denied")).toEqual([
    "systemctl",
    "systemd-run",
    expect.stringContaining("Access denied"),
  ]);
});

test("an agent that was suspended until after the timer ends its pause at once", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const steps = await listPauseSteps(() => {
    vi.advanceTimersByTime(28_000);
    return null;
  });
  expect(steps.slice(2)).toEqual(["PAUSE", "RESUME", "systemctl", expect.stringContaining("began so late")]);
});
