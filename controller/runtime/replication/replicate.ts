/**
 * Forms a NATS group of the fleet's controllers. NATS cannot turn a single server's streams into replicated ones, so each group begins with
 * an empty store, and its first leader fills that from its files.
 */
import { randomBytes } from "node:crypto";
import { systemClock } from "../../../shared/clock.ts";
import type { ReplicateRequest } from "../../../shared/wire/generated/muster/controller/v1/ReplicateRequest.ts";
import type { ReplicateResponse } from "../../../shared/wire/generated/muster/controller/v1/ReplicateResponse.ts";
import type { Peer } from "./evaluate-redundancy.ts";
import type { Peers } from "./peers.ts";
import { GROUP_SIZE, HOST_NAME } from "./site-record.ts";

/** A controller that has just joined needs this long to report, and to verify its copy. */
const STARTING_MS = 30_000;

/** Forms the group if the request is confirmed, and otherwise only checks. `moving` has the ids of the runs that are under way. */
export async function replicate(
  peers: Peers,
  { confirmed, who }: ReplicateRequest,
  moving: readonly string[],
): Promise<ReplicateResponse> {
  const names = peers.list().map(({ name }) => name);
  const askAll = (): Promise<unknown> => Promise.all(names.map((name) => peers.ask(name)));
  const isStarting = (): boolean =>
    names.length === GROUP_SIZE &&
    !peers.record.group &&
    peers.list().some(({ report }) => !report || report.copyProblem);
  const untilMs = systemClock.now() + STARTING_MS;
  await askAll();
  while (isStarting() && systemClock.now() < untilMs) await systemClock.sleep(1_000).then(askAll);
  const { group } = peers.record;
  const respond = (state: string, reasons: string[] = []): ReplicateResponse => ({
    state,
    reasons,
    redundancy: peers.describe(),
  });
  if (group?.controllers.join() === names.join()) {
    const waits = listWaits(peers);
    return respond(waits.length > 0 ? "forming" : "done", waits);
  }
  const isLastOne = names.length === 1 && (group !== null || peers.config.nats.replicas > 1);
  const reasons = peers.list().flatMap(listHostBlockers);
  if (!isLastOne) reasons.push(...listFleetBlockers(peers.list(), moving));
  if (!isLastOne && reasons.length === 0) reasons.push(...(await checkPorts(peers, names)));
  if (reasons.length > 0) return respond("refused", reasons);
  if (!confirmed) return respond("ready");
  const next = { generation: (group?.generation ?? 0) + 1, id: randomBytes(4).toString("hex"), controllers: names };
  peers.log.info({ who, group: next }, "forms a NATS group");
  // The host of the present store is told first, so that no second journal can begin while that store takes writes.
  const first = peers.list().find(({ report }) => report?.nats === "serving")?.name ?? peers.config.name;
  await peers.ask(first, { report: { ...peers.report(), group: next } });
  return respond("forming", ["the controllers and their NATS servers restart"]);
}

function listWaits(peers: Peers): string[] {
  const { controllers, survivesHostLoss } = peers.describe();
  const waits = controllers.flatMap(({ name, problem }) => (problem === "" ? [] : `${name}: ${problem}`));
  if (waits.length > 0) return waits;
  if (!controllers.some(({ state }) => state === "leading")) return ["no controller leads yet"];
  return survivesHostLoss || controllers.length < GROUP_SIZE ? [] : ["NATS has not confirmed its three replicas yet"];
}

function listHostBlockers(peer: Peer): string[] {
  const { name, report } = peer;
  if (!report) return [`${name}: ${peer.error}`];
  if (!HOST_NAME.test(name)) return [`${name}: a controller in a group must be named as its host is`];
  if (report.nats === "external")
    return [`${name} uses NATS on other hosts. To use Muster's own, delete nats.servers from its controller.yaml`];
  if (report.nats === "stopped")
    return [
      `${name}: this version's muster-nats does not run. There: systemctl enable muster-nats; systemctl restart muster-nats`,
    ];
  return [];
}

function listFleetBlockers(peers: readonly Peer[], moving: readonly string[]): string[] {
  const verb = peers.length < GROUP_SIZE ? "add" : "remove";
  if (peers.length !== GROUP_SIZE)
    return [
      `a group takes ${GROUP_SIZE} controllers, and the fleet has ${peers.length}: muster controller ${verb} NAME`,
    ];
  return [
    ...peers.flatMap(({ name, report }) => (report?.copyProblem ? `${name}: ${report.copyProblem}` : [])),
    ...moving.map((run) => `${run} is under way: wait for its end, or pause it`),
  ];
}

async function checkPorts(peers: Peers, names: readonly string[]): Promise<string[]> {
  await Promise.all(names.map((name) => peers.ask(name, { openPorts: true })));
  const checks = names.map(async (name) => {
    const answer = await peers.ask(name, { checkPorts: true });
    if (!answer) return [`${peers.config.name} cannot reach ${peers.record.addresses[name]}`];
    return answer.blockedPorts.map((port) => `${name} cannot reach ${port}`);
  });
  return (await Promise.all(checks)).flat();
}
