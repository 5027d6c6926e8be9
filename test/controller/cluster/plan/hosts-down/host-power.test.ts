import { expect, test } from "vitest";
import {
  evaluateHostPower,
  type HostEvidence,
  type HostedNode,
  warnOfBlockers,
} from "../../../../../controller/cluster/plan/hosts-down/host-power.ts";

const node = (state: HostedNode["state"]): HostedNode => ({ cluster: "db", products: ["etcd"], state });
const QUIET: HostEvidence = {
  host: "h1",
  nodes: [node("stopped")],
  servers: { found: [], error: "" },
  unread: [],
  unfinished: [],
  commands: [],
};
const finding = (product: string, unit = ""): Partial<HostEvidence> => ({
  servers: { found: [{ products: [product], program: product, unit, pid: 7 }], error: "" } as HostEvidence["servers"],
});
const UNSEARCHED = { servers: { found: [], error: "its agent is silent" } };
const ABOUT = { cluster: "db", job: "order.3", nodes: ["n1"] };
const recorded = (action: string, boot?: string): Partial<HostEvidence> => {
  const command = { id: `order.3/1/host/${action}/1`, job: "order.3", host: "h1", action, ...(boot && { boot }) };
  return { unfinished: [{ ...ABOUT, kind: "command", command }] };
};
const opened = (isIdle: boolean): Partial<HostEvidence> => ({
  unfinished: [{ ...ABOUT, kind: "open-work", work: { id: "order.3", job: "order.3", verb: "start", isIdle } }],
});
const judge = (change: Partial<HostEvidence>): string[] =>
  evaluateHostPower({ ...QUIET, ...change }).map(({ rule, what, remedy }) => `${rule}: ${what} (${remedy})`);

test.each<[string, Partial<HostEvidence>]>([
  ["its node was seen stopped", {}],
  ["the plan will stop its node and that node's server", { nodes: [node("to-be-stopped")], ...finding("etcd") }],
  ["its own power-off is running", { commands: ["order.3/1/host/power-off/1"] }],
  ["it was told to reboot", recorded("reboot", "b1")],
  ["an order is paused", opened(true)],
])("a host may lose power if %s", (_, change) => {
  expect(judge(change)).toEqual([]);
});

const PATCHING = "host-busy: the patch of order.3 is still at work (wait for its end)";

test.each<[Partial<HostEvidence>, string]>([
  [{ nodes: [node("up")], ...finding("etcd") }, "not-stopped: db runs (muster stop db)"],
  [{ nodes: [node("unknown")], ...UNSEARCHED }, "not-stopped: db was not seen stopped (muster stop db)"],
  [finding("etcd", "etcd.service"), "undeclared-server: an undeclared etcd runs (systemctl stop etcd.service)"],
  [
    { nodes: [node("to-be-stopped")], ...finding("redis") },
    "undeclared-server: an undeclared redis runs (stop the process 7 with its own tool)",
  ],
  [UNSEARCHED, "host-unsearched: other servers could not be searched for (its agent is silent) (muster doctor)"],
  [{ unread: ["old"] }, "cluster-unread: old, whose file cannot be read, may run (muster status)"],
  [recorded("patch"), PATCHING],
  [{ commands: ["order.3/1/host/patch/1"] }, PATCHING],
  [{ ...recorded("patch"), commands: ["order.3/1/host/patch/1"] }, PATCHING],
  [opened(false), "run-open: the start order.3 is still open (muster why order.3)"],
])("a host must stay on, for one reason: %#", (change, obstacle) => {
  expect(judge(change)).toEqual([obstacle]);
});

test("the warning names the hosts of one cause together, and counts the causes that it leaves out", () => {
  const unread = ["a", "b", "c", "d", "e", "f", "g"];
  const warning = warnOfBlockers(["h1", "h2"].flatMap((host) => evaluateHostPower({ ...QUIET, host, unread })));
  expect(warning).toMatch(/^Do not power off: a, whose file cannot be read, may run on h1.* h2 \(muster status\); b, /);
  expect(warning).toMatch(/; e, [^;]*; 2 more causes$/);
});
