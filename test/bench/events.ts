/**
 * npm run bench -- events [EVENTS]: what a filtered page of `ListEvents` costs with 1,000,000 events stored, beside 10,000. Both stores span
 * 90 days and 250 clusters, and each filter finds as many events in the one as in the other. The index's limit of size is lifted.
 */
import { mkdtempDisposableSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attachHistory } from "../../controller/api/events/attached-history.ts";
import { eventCalls } from "../../controller/api/handlers/event-handler.ts";
import { createEvent, type HistoryEvent } from "../../controller/health/history/event.ts";
import { EventIndex } from "../../controller/runtime/history/event-index.ts";
import { History } from "../../controller/runtime/history/history.ts";
import { MAX_AGE_MS } from "../../controller/runtime/history/history-batch.ts";
import { systemClock } from "../../shared/clock.ts";
import { silentLogger } from "../../shared/log.ts";
import { formatBytes } from "../../shared/text.ts";
import type { EventListInput } from "../../shared/wire/generated/muster/controller/v1/EventList.ts";
import type { ListEventsRequest } from "../../shared/wire/generated/muster/controller/v1/ListEventsRequest.ts";
import { FakeOffice } from "../controller/api/fake-orchestrator.ts";
import { MemoryNats } from "../support/memory-bus.ts";
import { figures } from "./figures.ts";
import { idleCluster } from "./idle-fleet.ts";

const FEW = 10_000;
const CLUSTERS = 250;
const PAGE = 25;
const ROUNDS = 300;
/** The last cluster has so many events, and so many others are critical, whatever the size of the store. */
const RARE = 10;
const ROWS_AT_ONCE = 5_000;
const NOW_MS = Date.now();

const FILTERS: Readonly<Record<string, Partial<ListEventsRequest>>> = {
  "no filter": {},
  "one cluster": { cluster: "bi-7" },
  "labels of 125 clusters": { selector: "env=prod" },
  "labels of 5 clusters": { selector: "site=s3" },
  "warning or worse": { severity: "warning" },
  "since 12 h": { since: "12h" },
  "two days, a month ago": { since: "768h", until: "720h" },
  "labels, severity and time": { selector: "env=prod", severity: "warning", since: "720h" },
  "few: a quiet cluster": { cluster: `bi-${CLUSTERS - 1}` },
  "few: critical": { severity: "critical" },
  "few: labels and critical": { selector: "env=prod", severity: "critical" },
  "none: quiet and critical": { cluster: `bi-${CLUSTERS - 1}`, severity: "critical" },
};

const known = Array.from({ length: CLUSTERS }, (_, i) => {
  const { cluster, ...rest } = idleCluster(`bi-${i}`);
  return { ...rest, cluster: { ...cluster, labels: { env: i % 2 ? "test" : "prod", site: `s${i % 50}` } } };
});

function makeEvent(n: number, of: number): HistoryEvent {
  const place = n % Math.floor(of / RARE);
  const cluster = place === 0 ? CLUSTERS - 1 : place === 1 ? 0 : n % (CLUSTERS - 1);
  const beganMs = Math.round(NOW_MS - MAX_AGE_MS * (1 - n / of));
  const isProblem = place === 1 || n % 4 === 0;
  return createEvent(beganMs, {
    ...{ id: `0123456789ab-${n.toString(36).padStart(5, "0")}`, clusters: [`bi-${cluster}`], subjects: ["engine-1"] },
    kind: isProblem ? "problem" : "reboot",
    text: isProblem ? "engine-1 is stopped, and no run explains it: 0 services, 0 processes" : "engine-1 rebooted",
    ...(isProblem && { severity: place === 1 ? "critical" : "warning", state: "ended", changedMs: beganMs + 60_000 }),
  });
}

function openStore(folder: string, events: number) {
  const file = join(folder, `${events}.db`);
  const index = new EventIndex(file, Number.POSITIVE_INFINITY);
  for (let first = 0; first < events; first += ROWS_AT_ONCE) {
    const length = Math.min(ROWS_AT_ONCE, events - first);
    index.apply({ events: Array.from({ length }, (_, i) => makeEvent(first + i, events)), marks: [] }, {});
  }
  index.close();
  const orchestrator = Object.assign(new FakeOffice(), { known });
  const clock = { ...systemClock, wall: () => NOW_MS };
  const bus = new MemoryNats().bus();
  attachHistory(orchestrator, new History({ bus, index, replicas: 1, journal: "j", clock, log: silentLogger() }));
  const { ListEvents } = eventCalls({
    orchestrator,
    clock,
    refusals: new Map(),
    stopping: new AbortController().signal,
  });
  const unfiltered = {
    cluster: "",
    selector: "",
    since: "",
    until: "",
    severity: "",
    cursor: "",
    visible: [],
    limit: PAGE,
  };
  const measure = (filter: Partial<ListEventsRequest>) => {
    const before = performance.now();
    const { events = [] } = ListEvents({ ...unfiltered, ...filter }) as EventListInput;
    return { ms: performance.now() - before, rows: events.length };
  };
  return { measure, size: formatBytes(statSync(file).size) };
}

const many = Number(process.argv[2] ?? 1_000_000);
using folder = mkdtempDisposableSync(join(tmpdir(), "muster-events-"));
const [small, large] = [openStore(folder.path, FEW), openStore(folder.path, many)];
console.log(
  `A page of up to ${PAGE} events, median of ${ROUNDS}: ${FEW} stored (${small.size}), and ${many} (${large.size})`,
);
for (const [title, filter] of Object.entries(FILTERS)) {
  // The two stores take turns, so that a busy moment slows both.
  const rounds = Array.from({ length: ROUNDS }, () => [small.measure(filter), large.measure(filter)] as const);
  const [ofFew, ofMany] = [figures(rounds.map(([one]) => one.ms)).p50, figures(rounds.map(([, one]) => one.ms)).p50];
  const [rows, others] = rounds[0]?.map((one) => one.rows) ?? [];
  if (rows !== others) throw new Error(`${title}: the pages have ${rows} and ${others} rows`);
  const times = `${ofFew.toFixed(3)} ms  ${ofMany.toFixed(3)} ms`;
  console.log(`${title.padEnd(26)} ${String(rows).padStart(2)} rows  ${times}  ratio ${(ofMany / ofFew).toFixed(2)}`);
}
