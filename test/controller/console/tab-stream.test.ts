/** The console's stream of events, without a browser. */

import { expect, onTestFinished, test, vi } from "vitest";

/** Imported through a variable, because the types of a browser are not loaded for tests. */
const TAB_STREAM = "../../../controller/console/live/tab-stream.ts";
const EVENTS = [
  ["run", { state: "running", phases: [{ state: "begun" }] }],
  ["status", { degraded: "" }],
  ["run-patch", [{ op: "replace", path: "/phases/0/state", value: "done" }]],
  ["status-patch", [{ op: "replace", path: "/degraded", value: "NATS is away" }]],
  ["end", { state: "done" }],
];

test("the console asks for patches, and its pages get whole states", async () => {
  const body = EVENTS.map(([event, data]) => `event: ${event}\ndata: ${JSON.stringify(data)}\n\n`).join("");
  const fetch = vi.fn(async (_url: string) => new Response(body));
  vi.stubGlobal("fetch", fetch);
  vi.stubGlobal("document", { hidden: false, addEventListener: () => {} });
  // The page's clock starts when it is imported, and would tick on in the tests that follow.
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const { follow } = await import(TAB_STREAM);
  const heard: unknown[] = [];
  await new Promise<void>((resolve) =>
    follow({
      path: "/v1/runs/db.1/events?status=true",
      hear: (event: string, data: unknown) => (event === "end" ? resolve() : heard.push([event, data])),
    }),
  );
  expect(fetch.mock.calls[0]?.[0]).toContain("/v1/runs/db.1/events?status=true&patches=true");
  expect(heard).toEqual([
    ["run", { state: "running", phases: [{ state: "begun" }] }],
    ["status", { degraded: "" }],
    ["run", { state: "running", phases: [{ state: "done" }] }],
    ["status", { degraded: "NATS is away" }],
  ]);
});
