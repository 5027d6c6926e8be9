/** The rows of the table in docs/internals/performance.md (pure). */
import type { Comparison } from "../peers/compare.ts";
import type { Measured, PartName, Parts } from "./parts.ts";

export interface Row {
  readonly what: string;
  readonly aim: string;
  readonly now: string;
  readonly reached: string;
}

type Found = readonly [now: string, ...reached: boolean[]];
interface Rule {
  readonly what: string;
  readonly aim: string;
  readonly find: (measured: Measured) => Found | string;
}

export const rowsOf = (measured: Measured): Row[] =>
  RULES.map(({ find, ...rule }) => {
    const found = find(measured);
    if (typeof found === "string") return { ...rule, now: `not measured: ${found}`, reached: "?" };
    const [now, ...reached] = found;
    const held = reached.filter((one) => one).length;
    return {
      ...rule,
      now,
      reached: held === reached.length ? "yes" : held === 0 ? "no" : `${held} of ${reached.length}`,
    };
  });

/** Each tool's time for the same restart, by the number of nodes. What was not measured is left out. */
export function restartRows({ few, many }: Measured): { readonly head: readonly string[]; readonly rows: string[][] } {
  const restarts = [few, many].flatMap((part) => ("value" in part ? [part.value] : []));
  const names = new Set(restarts.flatMap(({ measured }) => measured.map(({ name }) => name)));
  const timeIn = (name: string, { measured }: Comparison) => {
    const found = measured.find((one) => one.name === name);
    return found ? ms(found.ms.p50) : "";
  };
  return {
    head: ["", ...restarts.map(({ nodes, commands }) => `${nodes} nodes, ${commands} commands`)],
    rows: [...names].map((name) => [name, ...restarts.map((restart) => timeIn(name, restart))]),
  };
}

/** Finds a row's figures in one part; passes on why that was not measured. */
const by =
  <Name extends PartName>(name: Name, find: (value: Parts[Name]) => Found) =>
  (measured: Measured): Found | string => {
    const part = measured[name];
    return "failed" in part ? part.failed : find(part.value as Parts[Name]);
  };

const RULES: readonly Rule[] = [
  {
    what: "agent at rest: memory (its own part)",
    aim: "≤ 75 MB (30)",
    find: by("installed", ({ agentRssMb: all, agentPrivateMb: own }) => [
      `${all.toFixed(0)} MB (${own.toFixed(0)})`,
      all <= 75,
      own <= 30,
    ]),
  },
  {
    what: "agent start: CPU",
    aim: "≤ 0.5 s",
    find: by("installed", ({ agentStartCpuS: s }) => [seconds(s), s <= 0.5]),
  },
  {
    what: "`muster --help`; `muster status` of an empty fleet",
    aim: "< 0.1 s; < 0.2 s",
    find: by("installed", ({ helpS, statusS }) => [
      `${seconds(helpS)}; ${seconds(statusS)}`,
      helpS < 0.1,
      statusS < 0.2,
    ]),
  },
  {
    what: "restart of 4 nodes: 8 ordered commands",
    aim: "< 150 ms; faster than the ssh loop",
    find: by("few", (restart) => ["see below", muster(restart) < 150, muster(restart) < loop(restart)]),
  },
  {
    what: "restart of 64 nodes: 128 commands in 8 ordered phases",
    aim: "faster than the ssh loop",
    find: by("many", (restart) => ["see below", muster(restart) < loop(restart)]),
  },
  {
    what: "controller: memory for each finished run",
    aim: "none",
    // Less than a MB in a thousand runs cannot be told from the noise of garbage collection.
    find: by("memory", ({ perFinishedRunMb: mb }) => [mb < 0.001 ? "none" : `${mb.toFixed(3)} MB`, mb < 0.001]),
  },
  {
    what: "takeover without local files: 1,000; 5,000 finished runs",
    aim: "< 2 s; < 3 s",
    find: by("takeover", ({ thousandS, fiveThousandS }) => [
      `${seconds(thousandS)}; ${seconds(fiveThousandS)}`,
      thousandS < 2,
      fiveThousandS < 3,
    ]),
  },
  {
    what: "status of 5,000 nodes in 250 clusters: CPU",
    aim: "< 50 ms",
    find: by("status", ({ reporting }) => [ms(reporting.laterMs), reporting.laterMs < 50]),
  },
  {
    what: "`ok-to-stop`, 5,000 nodes in 1,000 clusters; in one: CPU",
    aim: "< 50 ms",
    find: by("okToStop", ({ manyMs, hugeMs }) => [`${ms(manyMs)}; ${ms(hugeMs)}`, manyMs < 50, hugeMs < 50]),
  },
  {
    what: "controller: CPU for a step in a phase of 64; 1,024 nodes",
    aim: "no more with more nodes",
    find: by("decisions", (costs) => {
      const [few = 0, many = 0] = [64, 1_024].map((n) => costs.find(({ nodes }) => nodes === n)?.cpuMsPerStep);
      return [`${few.toFixed(1)} ms; ${many.toFixed(1)} ms`, many <= few * 1.1];
    }),
  },
];

const timeOf = (name: string, { measured }: Comparison) => measured.find((one) => one.name === name)?.ms.p50 ?? 0;
const muster = (restart: Comparison) => timeOf("Muster", restart);
const loop = (restart: Comparison) => timeOf("ssh loop", restart);
const ms = (value: number) => (value < 1000 ? `${value.toFixed(0)} ms` : seconds(value / 1000));
const seconds = (value: number) => `${value.toFixed(value < 10 ? 2 : 0)} s`;
