import { expect, test } from "vitest";
import type { Ended } from "../../../../controller/cluster/run/model/run-events.ts";
import type { Agents } from "../../../../controller/runtime/agents/agents.ts";
import { confirmReboot } from "../../../../controller/runtime/agents/await-reboot.ts";
import { systemClock } from "../../../../shared/clock.ts";

const SUCCESS: Ended = { outcome: "exited", code: 0 };
const FAILURE: Ended = { outcome: "exited", code: 1 };
const KILLED: Ended = { outcome: "signalled", signal: "SIGTERM" };
const REFUSED: Ended = { outcome: "refused", code: "no-binary", reason: "it is not there" };

/** `boots`: what the host answers in turn, null for no answer. After the last one the run gives up, or the controller ends. */
async function confirm(ended: Ended, boots: (string | null)[], then: "gives up" | "ends" = "gives up", boot?: string) {
  const over = new AbortController();
  const describe = async (): Promise<{ boot: string }> => {
    const now = boots.shift();
    if (boots.length === 0 && then === "ends") over.abort();
    if (!now) throw new Error("no answer");
    return { boot: now };
  };
  const agents = { describe } as unknown as Agents;
  const clock = { ...systemClock, sleep: async () => undefined };
  const delivery = {
    agents,
    clock,
    host: "h1",
    id: "c.1/0/n1/reboot/1",
    signal: over.signal,
    onUnavailable: () => undefined,
  };
  const outcome = await confirmReboot(
    delivery,
    "old",
    { ended, tail: [], ...(boot && { boot }) },
    () => then === "ends" || boots.length > 0,
  );
  return outcome?.ended ?? null;
}

test.each([SUCCESS, KILLED])("a reboot has succeeded once the host has a new boot id: %o", async (ended) => {
  expect(await confirm(ended, ["old", null, "new"])).toEqual(SUCCESS);
});

test("a reboot that was issued again counts from the boot in which the agent has recorded it", async () => {
  expect(await confirm(SUCCESS, ["old"], "gives up", "older")).toEqual(SUCCESS);
  expect(await confirm(SUCCESS, ["old"], "gives up", "old")).toMatchObject({ outcome: "interrupted" });
});

test("exit code 0 is no success while the host keeps its boot id, or is silent", async () => {
  expect(await confirm(SUCCESS, ["old", null])).toMatchObject({ outcome: "interrupted" });
});

test("a command that has failed is not waited for", async () => {
  expect(await confirm(FAILURE, ["old", "new"])).toEqual(FAILURE);
});

test.each<Ended>([REFUSED, { outcome: "void" }])(
  "a command that never ran gets no credit for a reboot: %o",
  async (ended) => {
    expect(await confirm(ended, ["new"])).toEqual(ended);
  },
);

test("a controller that ends meanwhile records no result", async () => {
  expect(await confirm(SUCCESS, ["old"], "ends")).toBeNull();
});
