import { describe, expect, test } from "vitest";
import { FOLD_MS, type HistoryEvent, TOGETHER_MS } from "../../../../controller/health/history/event.ts";
import { EventTracker } from "../../../../controller/health/history/event-tracker.ts";
import type { FleetView, ViewedJob, ViewedProblem } from "../../../../controller/health/history/fleet-view.ts";
import { AGENTS_HEARD_MS, RECHECKED_MS } from "../../../../controller/health/history/problem-rows.ts";

const MINUTE = 60_000;
const WEEK = 7 * 86_400_000;
const START_MS = Date.UTC(2027, 0, 1);

interface Seen extends Partial<Pick<FleetView, "problems" | "jobs" | "isRemoved">> {
  readonly silent?: readonly string[];
  readonly unknown?: readonly string[];
  readonly leader?: string;
  readonly serving?: string;
  readonly isInJob?: boolean;
  readonly versions?: Readonly<Record<string, string>>;
  readonly boots?: Readonly<Record<string, string>>;
}

/** One cluster, db, whose nodes are named as their hosts. The first leader has watched it for long. */
function openSite(nodes: readonly string[] = ["a", "b", "c"]) {
  const [rows, marks] = [new Map<string, HistoryEvent>(), new Map<string, string>()];
  let [wallMs, watchedMs, leaders] = [START_MS, RECHECKED_MS, 0];
  const createTracker = () =>
    new EventTracker({ recent: [...rows.values()], marks, readEvent: (id) => rows.get(id) }, `w${++leaders}`);
  let tracker = createTracker();
  return {
    marks,
    list: () => [...rows.values()],
    now: () => wallMs,
    setClock: (byMs: number) => {
      wallMs += byMs;
    },
    takeOver: () => {
      [tracker, watchedMs] = [createTracker(), 0];
    },
    reconnect: () => {
      watchedMs = 0;
    },
    see: (seen: Seen = {}, afterMs = 2_000) => {
      const {
        silent = [],
        unknown = [],
        leader = "",
        serving = "yes",
        isInJob = false,
        versions = {},
        boots = {},
        ...rest
      } = seen;
      [wallMs, watchedMs] = [wallMs + afterMs, watchedMs + afterMs];
      const viewed = nodes.map((name) => ({
        ...{ name, host: name, version: versions[name] ?? "" },
        isSilent: silent.includes(name),
        isUnknown: silent.includes(name) || unknown.includes(name),
      }));
      const changes = tracker.update({
        ...{ wallMs, watchedMs, problems: [], jobs: [], isRemoved: () => false, ...rest },
        clusters: new Map([["db", { leader, serving, isInJob, nodes: viewed }]]),
        boots: new Map(Object.entries(boots)),
      });
      for (const event of changes.events) rows.set(event.id, event);
      for (const [key, value] of changes.marks) value === null ? marks.delete(key) : marks.set(key, value);
      return changes.events;
    },
  };
}

const problem = (reason: string, subjects: string[], more: Partial<ViewedProblem> = {}): ViewedProblem => ({
  ...{ cluster: "db", reason, name: "", severity: "warning", subjects, sinceMs: 0, mute: null },
  message: `${reason} of ${subjects.join()}`,
  ...more,
});
const down = (...nodes: string[]): Seen => ({ problems: [problem("node-differs", nodes)] });
const dead = (...hosts: string[]): Seen => ({ problems: [problem("agent-silent", hosts)], silent: hosts });

describe("problems", () => {
  test("one that has come and gone leaves a row, and an age in its text is no event", () => {
    const site = openSite();
    const offline = (message: string): Seen => ({
      problems: [problem("unhealthy", [], { name: "partitions", message })],
    });
    site.see(offline("a partition is offline for 2 s"));
    const beganMs = site.now();
    expect(site.see(offline("a partition is offline for 1 h"), 60 * MINUTE)).toEqual([]);
    site.see();
    expect(site.list()).toMatchObject([
      { text: "a partition is offline for 2 s", state: "ended", beganMs, changedMs: site.now(), clusters: ["db"] },
    ]);
  });

  test("a flapping node is one row with a count, until it has been quiet for a while", () => {
    const site = openSite();
    for (let i = 0; i < 30; i += 1) for (const seen of [down("a"), {}]) site.see(seen, MINUTE);
    expect(site.list()).toMatchObject([{ count: 30, state: "ended" }]);
    site.see(down("a"), FOLD_MS);
    expect(site.list()).toMatchObject([{ count: 30 }, { count: 1, state: "open" }]);
  });

  test("a host that has been dead for a week does not hide the one that failed last night", () => {
    const site = openSite();
    site.see(dead("a"));
    site.see(dead("a", "b"), WEEK);
    site.see(dead("a"), 5 * MINUTE);
    expect(site.list()).toMatchObject([
      { subjects: ["a"], state: "open", changedMs: START_MS + 2_000 },
      { subjects: ["b"], state: "ended", text: "About b: agent-silent of a,b" },
    ]);
  });

  test("nodes that fail together share a row, which ends with the last of them", () => {
    const site = openSite();
    for (const seen of [down("a"), down("a", "b"), down("b"), down("a", "b"), down("a")]) site.see(seen);
    expect(site.list()).toMatchObject([{ subjects: ["a", "b"], state: "open", count: 2 }]);
    site.see();
    expect(site.list()).toMatchObject([{ state: "ended" }]);
  });

  test("one does not end by becoming invisible", () => {
    const site = openSite();
    site.see({ problems: [problem("node-differs", ["a"]), problem("not-serving", [])] });
    site.see({ silent: ["a", "b", "c"] }, WEEK);
    expect(site.list()).toMatchObject([{ state: "open" }, { state: "open" }]);
    site.see({ unknown: ["a"] });
    expect(site.list()).toMatchObject([{ state: "open" }, { state: "ended" }]);
  });

  test.each<[string, Seen]>([
    ["a job", { isInJob: true }],
    ["an outage", { serving: "no" }],
    ["a silent master", { serving: "unknown", silent: ["a"] }],
    ["a failing probe", { problems: [problem("health-unknown", ["copies"])] }],
  ])("a broken rule is not over while %s keeps it from being checked, nor right after", (_, unchecked) => {
    const site = openSite();
    const unwell = { problems: [problem("unhealthy", [], { name: "copies" })] };
    for (const seen of [unwell, unchecked, unchecked]) site.see(seen, RECHECKED_MS);
    for (const seen of [{}, unwell]) site.see(seen);
    expect(site.list()[0]).toMatchObject({ state: "open", count: 1 });
  });

  test("a silent agent is back once it reports, although its node is still unknown", () => {
    const site = openSite();
    site.see(dead("a"));
    site.see({ unknown: ["a"] });
    expect(site.list()).toMatchObject([{ state: "ended" }]);
  });

  test.each(["takeOver", "reconnect"] as const)("%s neither ends, repeats nor invents one", (interrupt) => {
    const site = openSite();
    const unwell = { problems: [problem("unhealthy", [], { name: "copies" })] };
    site.see(unwell);
    site[interrupt]();
    // The agents are heard, and much later the slow probe that finds the problem.
    const changes = [
      site.see(dead("a", "b", "c")),
      site.see(dead("c")),
      site.see({}, AGENTS_HEARD_MS),
      site.see(unwell),
    ];
    expect(changes.flat()).toEqual([]);
    site.see();
    expect(site.list()).toMatchObject([{ state: "ended", count: 1 }]);
  });

  test("after a power cut, what is still broken is recorded, and what has recovered ends when it was first missed", () => {
    const site = openSite();
    site.see(down("a"));
    site.takeOver();
    site.see(dead("c"));
    const missedMs = site.now();
    site.see(dead("c"), RECHECKED_MS);
    expect(site.list()).toMatchObject([
      { code: "node-differs", state: "ended", changedMs: missedMs },
      { code: "agent-silent", state: "open" },
    ]);
  });

  test("a mute has one row, also after a takeover, and does not end its problem", () => {
    const site = openSite();
    const mute = { who: "ann", reason: "disk\n\x1b[2Jordered", atMs: START_MS, untilMs: START_MS + WEEK };
    const muted = { problems: [problem("node-differs", ["a"], { mute })] };
    site.see(down("a"));
    site.see(muted);
    site.takeOver();
    expect(site.see(muted)).toEqual([]);
    expect(site.list()).toMatchObject([
      { kind: "problem", state: "open" },
      { kind: "mute", reason: "disk ordered", text: "Muted by ann until 2027-01-08 00:00Z: node-differs of a" },
    ]);
  });

  test("those of a removed cluster are closed as removed", () => {
    const site = openSite();
    site.see(dead("a"));
    site.see({ silent: ["a"], isRemoved: (name) => name === "db" });
    expect(site.list()).toMatchObject([{ isOpen: false, state: "removed" }]);
  });

  test("none ends before it began, although the clock was set back", () => {
    const site = openSite();
    site.see(down("a"));
    site.setClock(-WEEK);
    site.see();
    expect(site.list()).toMatchObject([{ state: "ended", beganMs: START_MS + 2_000, changedMs: START_MS + 2_000 }]);
  });
});

describe("changes", () => {
  test("a leader that is unknown for a while has not changed, and changes in a row are folded", () => {
    const site = openSite();
    for (const leader of ["a", "", "a", "", "b", "a"]) site.see({ leader });
    expect(site.list()).toMatchObject([{ count: 2, text: "The leader changed from a to b, then to a" }]);
  });

  test("an upgrade, node by node, is one row", () => {
    const site = openSite();
    for (const versions of [{ a: "1", b: "1" }, { b: "1" }, { a: "2", b: "1" }, { a: "2", b: "2" }])
      site.see({ versions }, MINUTE);
    expect(site.list()).toMatchObject([{ count: 1, text: "a and b changed from version 1 to 2" }]);
  });

  test("what changed while no controller ran is found once", () => {
    const site = openSite();
    site.see({ leader: "a", boots: { a: "1", b: "1" } });
    for (const _ of [1, 2]) {
      site.takeOver();
      site.see();
      site.see({ leader: "b", boots: { a: "2", b: "1" } });
    }
    expect(site.list()).toMatchObject([
      { kind: "leader", count: 1 },
      { text: "a rebooted", count: 1, clusters: ["db"] },
    ]);
  });

  test("a host that keeps rebooting is counted, and one that reboots later has its own row", () => {
    const site = openSite();
    for (const a of ["1", "2", "3", "4"]) site.see({ boots: { a, b: "1" } }, TOGETHER_MS);
    site.see({ boots: { a: "4", b: "2" } });
    expect(site.list()).toMatchObject([{ text: "a rebooted", count: 3 }, { text: "b rebooted" }]);
  });

  test("5,000 hosts that reboot at once are all named, in a few rows", () => {
    const hosts = Array.from({ length: 5_000 }, (_, i) => `h${i}`);
    const site = openSite(hosts);
    for (const rebooted of [0, 150, 3_000, 5_000])
      site.see({ boots: Object.fromEntries(hosts.map((host, i) => [host, i < rebooted ? "2" : "1"])) });
    expect(site.list().flatMap(({ subjects }) => subjects)).toEqual(hosts);
    expect(site.list().length).toBeLessThan(30);
  });

  test("the marks of what has left the fleet are dropped", () => {
    const site = openSite();
    site.see({ boots: { a: "1", gone: "1" } });
    site.see();
    expect([...site.marks.keys()]).toEqual(["boot/a"]);
  });
});

describe("jobs", () => {
  const running: ViewedJob = {
    ...{ id: "db.1", verb: "stop", clusters: ["db"], who: "ann", reason: "move", ticket: "" },
    ...{ state: "running", verdict: "", startedMs: START_MS, endedMs: null },
  };

  test("a job is one row from its start to its result, through a takeover", () => {
    const site = openSite();
    const failed = { ...running, state: "failed", verdict: "b did not stop", endedMs: START_MS + MINUTE };
    site.see({ jobs: [running] });
    site.takeOver();
    site.see({ jobs: [failed] });
    expect(site.see({ jobs: [failed] })).toEqual([]);
    expect(site.list()).toMatchObject([
      { text: "stop db.1 by ann: b did not stop", severity: "warning", isOpen: false, changedMs: START_MS + MINUTE },
    ]);
  });

  test("one that the journal has lost does not run for ever", () => {
    const site = openSite();
    site.see({ jobs: [running] });
    site.takeOver();
    site.see();
    expect(site.list()).toMatchObject([{ isOpen: false, state: "unknown" }]);
  });
});
