/**
 * npm run bench -- limits [--only PATTERN] [--role viewer|admin] [--all]
 * Sends every RPC and route of a real controller its largest requests and ten times those, as a viewer and as an admin. Prints the worst
 * in memory, in CPU time of the main thread and in the size of the answer. Exits with 1 if a target is missed.
 * `--only`: the calls that match, such as Apply or readers. `--all`: prints every request.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { LIMITS } from "../../../shared/limits.ts";
import { readMemoryMb } from "../controller-memory.ts";
import { type Case, listGrpcCases, listHttpCases, type Names, SPARE_CLUSTER, SPARE_USER } from "./cases.ts";
import { type Answer, openGrpc, openHttp } from "./clients.ts";
import { LARGE_CLUSTER } from "./large-values.ts";
import { leaveStreams, READERS } from "./leaving-readers.ts";
import {
  collectGarbage,
  openSite,
  ROLES,
  type Role,
  readBlocks,
  readErrors,
  type Site,
  SPARE_FILE,
  UNIT_MB,
  watchMemory,
} from "./site.ts";

const TARGETS = { addedMb: 100, blockMs: 200 } as const;
/** Garbage of earlier requests would make room for the next one, so it is collected beyond this. */
const GARBAGE_MB = 20;
/** A block is logged at the next tick of the recorder. */
const TICK_MS = 10;

const { values: flags } = parseArgs({
  options: { role: { type: "string" }, only: { type: "string", default: "" }, all: { type: "boolean" } },
});

interface Measured extends Answer {
  readonly request: string;
  readonly fits: boolean;
  readonly fromMs: number;
  readonly toMs: number;
  readonly addedMb: number;
  readonly peakMb: number;
}

type Row = Measured & { readonly blockMs: number };

/** A paused run and a paused order, which requests can read and streams can follow. */
async function startJobs({ root }: Site): Promise<Names> {
  const { refused } = await root.call("MakePlan", { cluster: "bi-0", verb: "restart" });
  // The agents have no values for some checks.
  const overrides = [...new Set(refused.map(({ rule }) => rule))];
  const request = { verb: "restart", options: { overrides }, who: "root", reason: "bench" };
  const { run } = await root.call("StartRun", { ...request, cluster: "bi-0" });
  const { order: job } = await root.call("StartOrder", { ...request, clusters: ["bi-1", "bi-2"] });
  if (!run || !job) throw new Error("the jobs of the benchmark were refused");
  await root.call("Pause", { run: run.id, who: "root" });
  await root.call("AskOrder", { order: job.id, who: "root", what: "pause" });
  return { run: run.id, order: job.id, overrides };
}

/** Takes back what an accepted request has changed, so that the next one gets as far. */
async function restore({ root }: Site, rpc: string, { run }: Names): Promise<void> {
  const attempt = (call: Promise<unknown>): Promise<unknown> => call.catch(() => null);
  const who = "root";
  if (rpc === "Apply") await attempt(root.call("RemoveCluster", { name: LARGE_CLUSTER, who }));
  if (rpc === "RemoveCluster") await root.call("Apply", { file: `${SPARE_CLUSTER}.yaml`, text: SPARE_FILE, who });
  if (rpc === "RemoveMember") await root.call("Invite", { kind: "user", name: SPARE_USER, role: "viewer", who });
  if (rpc === "Resume") await attempt(root.call("Pause", { run, who }));
  if (!rpc.startsWith("Start")) return;
  for (const { id } of (await root.call("ListOrders", { cluster: "bi-3", open: true })).runs)
    await attempt(root.call("AskOrder", { order: id, what: "abort", who }));
  for (const cluster of ["bi-3", "bi-4"]) {
    await attempt(root.call("Abort", { run: cluster, who }));
    for (
      let i = 0;
      i < 100 &&
      !(await attempt(
        root.call("ListRuns", { cluster, states: ["running", "paused"] }).then(({ runs }) => runs.length === 0),
      ));
      i += 1
    )
      await sleep(20);
  }
}

async function measureCases(site: Site, url: string, role: Role, cases: readonly Case[], names: Names): Promise<Row[]> {
  using grpc = openGrpc(site.controller.address, site.logins[role]);
  using http = openHttp(url, site.logins[role]);
  const { pid } = site.controller;
  const rows: Row[] = [];
  let collectedMb = 0;
  for (const ofCall of Map.groupBy(cases, ({ call }) => call).values()) {
    const measured: Measured[] = [];
    for (const { call, rpc, title, fits, build } of ofCall) {
      const request = build();
      if ((await readMemoryMb(pid)) > collectedMb + GARBAGE_MB)
        collectedMb = await collectGarbage(site).then(() => readMemoryMb(pid));
      const readMemory = await watchMemory(pid);
      const fromMs = Date.now();
      const answer = await ("bytes" in request ? grpc.send(request.method, request.bytes) : http.send(request));
      const about = { request: `${role}: ${call}, ${title}`, fits, fromMs, toMs: Date.now() };
      if (answer.status === "UNAVAILABLE") console.error(`${about.request}: ${answer.says}`);
      measured.push({ ...about, ...answer, ...readMemory() });
      if (isAccepted(answer) && role === "admin") await restore(site, rpc, names);
    }
    await sleep(TICK_MS);
    const blocks = readBlocks(site.controller);
    for (const one of measured) {
      const own = blocks.filter(({ fromMs, toMs }) => toMs > one.fromMs && fromMs < one.toMs);
      const row = { ...one, blockMs: Math.max(0, ...own.map(({ blockMs }) => blockMs)) };
      rows.push(row);
      if (flags.all) console.log(describe(row));
    }
  }
  return rows;
}

function describe({ request, status, addedMb, blockMs, bytes, fromMs, toMs, says }: Row): string {
  const figures = [`${addedMb.toFixed(0)} MB`, `${blockMs.toFixed(0)} ms`, `${Math.ceil(bytes / 1024)} KiB`];
  const error = says.slice(0, 70).replaceAll("\n", " ");
  return `${figures.map((one) => one.padStart(9)).join("")}  ${request}: ${status} after ${toMs - fromMs} ms ${error}`;
}

const isAccepted = ({ status }: Answer): boolean => /^(OK|[23]\d\d)$/.test(status);

/** These end what the others need. */
const LAST = ["Decline", "Approve", "Skip", "Abort", "Logout"];

const beganMs = Date.now();
await using site = await openSite();
const url = `https://127.0.0.1:${new URL(site.controller.http).port}`;
const names = await startJobs(site);
await site.root.call("AskApproval", { cluster: "bi-5", verb: "restart", who: "root" });
await site.root.call("Invite", { kind: "user", name: SPARE_USER, role: "viewer", who: "root" });
const restMb = await readMemoryMb(site.controller.pid);
const only = new RegExp(flags.only);
const left = only.test("readers") ? await leaveStreams(site, url, names) : null;
const cases = [...listHttpCases(names), ...listGrpcCases(names)]
  .filter(({ call }) => only.test(call))
  .toSorted((a, b) => LAST.indexOf(a.rpc) - LAST.indexOf(b.rpc));
const rows: Row[] = [];
try {
  for (const role of ROLES.filter((one) => one === (flags.role ?? one)))
    rows.push(...(await measureCases(site, url, role, cases, names)));
} catch (cause) {
  // A controller that waits over 2 s for a CPU loses its lease, and exits.
  throw new Error(`the benchmark broke off; the controller's log ends with:\n${readErrors(site.controller)}`, {
    cause,
  });
}

const print = (title: string, some: readonly Row[]): void =>
  console.log([`\n${title}`, ...some.map(describe)].join("\n"));
const findWorst = (some: readonly Row[], key: "addedMb" | "blockMs" | "bytes"): Row[] =>
  some.toSorted((a, b) => b[key] - a[key]).slice(0, 3);

print(`Most memory added (target ${TARGETS.addedMb} MB)`, findWorst(rows, "addedMb"));
print(`Longest block of the main thread, in CPU time (target ${TARGETS.blockMs} ms)`, findWorst(rows, "blockMs"));
print("Largest answer", findWorst(rows, "bytes"));
print(
  "Largest error",
  findWorst(
    rows.filter((row) => !isAccepted(row)),
    "bytes",
  ),
);
const missed = rows.filter(
  (row) =>
    row.addedMb > TARGETS.addedMb ||
    row.blockMs > TARGETS.blockMs ||
    /^(INTERNAL|UNKNOWN|DEADLINE_EXCEEDED|500)$/.test(row.status) ||
    (!row.fits && isAccepted(row)),
);
if (missed.length > 0) print("Beyond a target, failed, or accepted beyond its limit", missed);
const peakMb = Math.max(0, ...rows.map((row) => row.peakMb));
const calls = new Set(cases.map(({ call }) => call)).size;
console.log(
  `\n${rows.length} requests to ${calls} RPCs and routes in ${((Date.now() - beganMs) / 1000).toFixed(0)} s; ${rows.filter(isAccepted).length} accepted`,
);
console.log(`Peak memory: ${peakMb.toFixed(0)} of ${UNIT_MB} MB; ${restMb.toFixed(0)} MB before the first request`);
if (left) {
  const [before, after] = left.restCpu.map((share) => (share * 100).toFixed(0));
  console.log(
    `${READERS} readers left over gRPC and as many over HTTP: ${left.refused} were refused, and ${left.freeSlots} of ${LIMITS.eventStreams} slots are free`,
  );
  console.log(`At rest the controller took ${before} % of a core before them, and ${after} % after them`);
}
const hasLeak = left !== null && (left.refused > 0 || left.freeSlots < LIMITS.eventStreams);
process.exitCode = missed.length > 0 || peakMb > UNIT_MB || hasLeak ? 1 : 0;
