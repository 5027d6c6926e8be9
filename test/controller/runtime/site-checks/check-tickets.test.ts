/** Tickets, in virtual time and at a ticket system on loopback. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { SiteAnswer } from "../../../../controller/cluster/run/base/decision.ts";
import { connectSiteChecks } from "../../../../controller/runtime/site-checks/ask-site.ts";
import { createTicketCheck } from "../../../../controller/runtime/site-checks/check-tickets.ts";
import type { SharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { openFleet } from "../../cluster/windows/windowed-fleet.ts";

const STORE: SharedCluster = { name: "store", product: "etcd", hosts: ["h1", "h2", "h3"] };
const NEIGHBOUR: SharedCluster = { ...STORE, name: "neighbour" };
const RULE = 'ticket: { pattern: "CHG-[0-9]+", check: changes }\n';
const OVERRIDE = { options: { overrides: ["ticket"] }, reason: "the ticket system is down" };

/** The ticket system confirms CHG-1, cannot check CHG-503, never answers about CHG-0, and rejects the others. */
async function openSite() {
  const fleet = await openFleet(STORE, NEIGHBOUR);
  const asked: string[] = [];
  const [controller = expect.unreachable()] = fleet.world.stage.controllers;
  controller.askSite = async (_check, _cluster, ticket = ""): Promise<SiteAnswer> => {
    asked.push(ticket);
    if (ticket === "CHG-0") await new Promise(() => {});
    if (ticket === "CHG-1") return { failure: null, waitsMs: 0 };
    return ticket === "CHG-503"
      ? { failure: "it answers 503", waitsMs: 0 }
      : { failure: "it answers 404", waitsMs: 0, isRejected: true };
  };
  controller.stop();
  controller.start();
  await fleet.apply(STORE, RULE);
  const startRun = async (verb: string, request: object = {}) => {
    const { plan } = await fleet.call("StartRun", { cluster: "store", verb, ...request });
    await fleet.until(() => fleet.office().openRuns("store").length === 0);
    return plan?.refused;
  };
  return { ...fleet, asked, startRun };
}

test("a change needs a ticket of the right form that the site confirms, and no override replaces it", async () => {
  const { startRun, call, ran, asked } = await openSite();
  for (const [ticket = "", cause = ""] of [
    ["", "needs a ticket"],
    ["CHG-1 and more", "does not have the form"],
    ["CHG-2", "does not confirm CHG-2: it answers 404"],
  ]) {
    const refused = [{ rule: "ticket", override: "", message: expect.stringContaining(cause) }];
    expect(await startRun("restart", { ticket, ...OVERRIDE })).toMatchObject(refused);
    expect(
      (await call("StartOrder", { verb: "stop", clusters: ["store"], ticket })).plan?.plans[0]?.refused,
    ).toMatchObject(refused);
    await expect(call("AskApproval", { verb: "stop", cluster: "store", ticket })).rejects.toThrow(cause);
  }
  expect(ran).toEqual([]);
  expect(new Set(asked)).toEqual(new Set(["CHG-2"]));
  expect(await startRun("restart", { ticket: "CHG-1" })).toEqual([]);
  expect(ran).toHaveLength(6);
});

test("work on a shared host needs the ticket too, and is asked about it once", async () => {
  const { call, reaches, asked, ran } = await openSite();
  const patch = { verb: "patch", clusters: ["neighbour"], options: { reboot: "never" } };
  const { plan } = await call("StartOrder", patch);
  expect(plan?.plans.flatMap(({ refused }) => refused)).toMatchObject([{ message: "a patch of store needs a ticket" }]);
  expect(ran).toEqual([]);
  await call("StartOrder", { ...patch, ticket: "CHG-1" });
  await reaches("ended");
  expect(asked).toEqual(["CHG-1"]);
});

test("a ticket system that is down refuses, unless a person overrides it with a reason", async () => {
  const { startRun, call } = await openSite();
  expect(await startRun("stop", { ticket: "CHG-503" })).toMatchObject([
    { rule: "ticket", override: "--override ticket" },
  ]);
  await expect(startRun("stop", { ticket: "CHG-503", ...OVERRIDE, reason: "" })).rejects.toThrow("needs a reason");
  expect(await startRun("stop", { ticket: "CHG-503", ...OVERRIDE })).toEqual([]);
  expect((await call("GetLog", { run: "store.1" })).entries[0]?.says).toMatch(/overrode ticket.*503/);
});

test("a ticket system that hangs delays neither a stop with a deadline nor a start", async () => {
  const { office, call, startRun, reaches, ran, asked } = await openSite();
  const hanging = {
    options: { overrides: [], without: [], leader: null },
    verb: "restart",
    who: "bob",
    reason: "",
    ticket: "CHG-0",
    pin: "",
    onPause: "ask",
  } as const;
  void office().jobs.start({ ...hanging, clusters: ["store"] });
  void office().start({ ...hanging, cluster: "store" });
  await call("StartOrder", {
    ...OVERRIDE,
    verb: "stop",
    clusters: ["store"],
    ticket: "CHG-0",
    options: { ...OVERRIDE.options, withinSeconds: 300 },
  });
  await reaches("ended");
  expect(await startRun("start")).toEqual([]);
  expect([ran.length, asked.length]).toEqual([6, 2]);
});

test("the UPS needs no ticket, and a careless pattern does not block the controller", async () => {
  const clusters = [{ cluster: { name: "db", nodes: [], ticket: { pattern: "(a+)+b" } }, definition: { actions: {} } }];
  const check = createTicketCheck({ all: () => clusters as never });
  const request = {
    verb: "stop",
    clusters: ["db"],
    options: { overrides: [], without: [], leader: null },
    reason: "",
    ticket: "a".repeat(200),
  } as const;
  expect(check({ ...request, approval: { is: "armed", who: "ann" } as never })).toBeNull();
  const [plan] = (await check(request))?.([{ cluster: "db", refused: [], overridden: [] } as never]) ?? [];
  expect(plan?.refused).toMatchObject([{ rule: "ticket" }]);
});

test("a ticket stays text in the check's URL, and only an answer about it rejects it", async () => {
  const paths: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    paths.push(url);
    response.writeHead(Number(url.slice(-3)) || 404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/{cluster}/{ticket}`;
  const judge = async (ticket: string) => {
    const { failure, isRejected } = await connectSiteChecks({ changes: { url, waits: 0 } })("changes", "db", ticket);
    return failure === null ? "confirmed" : isRejected ? "rejected" : "unknown";
  };
  expect([await judge("../ok?x=$&#"), await judge("..")]).toEqual(["rejected", "rejected"]);
  expect(paths).toEqual(["/db/..%2Fok%3Fx%3D%24%26%23"]);
  expect(await Promise.all(["200", "409", "302", "401", "429", "503"].map(judge))).toEqual([
    "confirmed",
    "rejected",
    "unknown",
    "unknown",
    "unknown",
    "unknown",
  ]);
});
