/** No notice holds up another, whatever the service or the journal does with it. */
import { expect, test, vi } from "vitest";
import type { Notice } from "../../../../controller/api/notifications/notice.ts";
import type { Approval } from "../../../../controller/cluster/approvals/approval.ts";
import { readPauseRule } from "../../../../controller/cluster/run/model/pause-reasons.ts";
import type { RunEventBody } from "../../../../controller/cluster/run/model/run-events.ts";
import { NO_OPTIONS } from "../../../../controller/health/advice/fleet-state.ts";
import { toAttention } from "../../../../controller/health/problem.ts";
import { TAKEN } from "../../../support/webhooks.ts";
import { noApprovals, WALL } from "../fake-orchestrator.ts";
import { useNotifiedSite } from "./notified-site.ts";
import { PAGE } from "./service-bodies.ts";

const site = useNotifiedSite();
const { leader, arrivals, receivers } = site;
const PAUSED = "bi-prod.42/paused/1";
const never = new Promise<never>(() => {});

const happen = (event: RunEventBody): void => site.orchestrator.happen("bi-prod.42", event);
const pause = (): void =>
  happen({ type: "paused", rule: readPauseRule("roles-changed"), reason: "changed", node: null, seen: null });
const resume = (): void => happen({ type: "resumed", who: "ann", accept: [], token: 2 });
const listSent = (): string[] =>
  site.webhooks.arrived.map(({ body }) => body as Notice).map(({ id, over }) => (over ? `over ${id}` : id));

/** Each is a notice with the severity `warning`. */
function askApprovals(count: number, cluster = "other"): void {
  const wants = { kind: "run", clusters: [cluster], verb: "stop", who: "ann", reason: "", ticket: "" };
  const about = {
    wants: { ...wants, options: NO_OPTIONS },
    askedAtMs: 0,
    untilMs: 2 * WALL,
    status: { is: "waiting" },
  };
  const all = Array.from({ length: count }, (_, id) => ({ ...about, id: String(id) }) as unknown as Approval);
  site.orchestrator.approvals = { ...noApprovals, all: () => all };
}

test("a problem of the controllers belongs to the cluster _fleet, and later notices follow it", async () => {
  const alarms = [toAttention({ code: "redundancy-lost", message: "Controller m3: away.", command: "muster doctor" })];
  Object.assign(site.orchestrator, { redundancy: () => ({ controllers: [], alarms }) });
  const notifier = leader({ oncall: receivers().oncall });
  await arrivals(notifier, 0);
  site.passedMs = 150_000;
  await arrivals(notifier, 1);
  pause();
  expect((await arrivals(notifier, 2)).map((body) => PAGE.parse(body))).toMatchObject([
    { dedup_key: "muster/_fleet/redundancy-lost", payload: { source: "_fleet" } },
    { dedup_key: `muster/${PAUSED}` },
  ]);
});

test("a notice whose record the journal refuses is sent once, is closed, and holds up no other", async () => {
  askApprovals(1, "no log's name");
  const notifier = leader({ program: receivers().program });
  await arrivals(notifier, 1);
  pause();
  await arrivals(notifier, 2);
  askApprovals(0);
  await arrivals(notifier, 3);
  expect(listSent()).toEqual(["approval/0/0", PAUSED, "over approval/0/0"]);
});

test.each<[string, () => void]>([
  ["the journal", () => Object.assign(site.orchestrator, { recordNotified: () => never })],
  ["the service", () => site.webhooks.answers.set("/json", (body) => (body.includes("approval/") ? never : TAKEN))],
])("a notice for which %s gives no answer holds up no other", async (_, hang) => {
  hang();
  askApprovals(1);
  const notifier = leader({ program: receivers().program });
  void notifier.turn();
  await vi.waitFor(() => expect(listSent()).toEqual(["approval/0/0"]));
  pause();
  await vi.waitFor(() => {
    void notifier.turn();
    expect(listSent()).toEqual(["approval/0/0", PAUSED]);
  }, 5_000);
});

test("notices that are refused again and again leave room for a new one", async () => {
  site.webhooks.answers.set("/json", (body) => (body.includes('"approval/3/') ? TAKEN : { status: 400, body: "" }));
  askApprovals(3);
  const notifier = leader({ program: receivers().program });
  await arrivals(notifier, 3);
  askApprovals(4);
  site.passedMs = 5_000;
  await notifier.turn();
  expect(listSent()).toContain("approval/3/0");
});

test("Retry-After on the refusal of one notice delays only that one", async () => {
  const refusal = { status: 413, body: "", headers: { "retry-after": "600" } };
  site.webhooks.answers.set("/json", (body) => (body.includes("approval/") ? refusal : TAKEN));
  askApprovals(1);
  const notifier = leader({ program: receivers().program });
  await arrivals(notifier, 1);
  pause();
  site.passedMs = 599_000;
  await arrivals(notifier, 2);
  expect(listSent()).toEqual(["approval/0/0", PAUSED]);
});

test("a critical notice overtakes a backlog, but not the end of its cluster's previous notice", async () => {
  askApprovals(20);
  pause();
  const notifier = leader({ program: receivers().program });
  await arrivals(notifier, 21);
  askApprovals(0);
  resume();
  pause();
  await notifier.turn();
  await notifier.turn();
  expect(listSent().slice(21)).toEqual([`over ${PAUSED}`, "bi-prod.42/paused/2"]);
});

test("a fault in finding one kind of notices holds up no other kind, and closes none", async () => {
  askApprovals(1);
  const notifier = leader({ program: receivers().program });
  await arrivals(notifier, 1);
  site.orchestrator.approvals = {
    ...noApprovals,
    all: () => {
      throw new Error("an approval is damaged");
    },
  };
  pause();
  await arrivals(notifier, 2);
  expect(listSent()).toEqual(["approval/0/0", PAUSED]);
  expect(site.log.match(/"message":"an approval is damaged"/g)).toHaveLength(1);
});
