/** What the plan of a stop says about its deadline: whether it fits, at what cost, and which clusters cannot begin. Pure. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import { needsShortcuts, POWER_OFF_MS, type StopEstimate } from "./estimate.ts";

export interface Forecast {
  readonly withinMs: number;
  readonly verdict: "fits" | "does-not-fit" | "unknown";
  readonly expectedMs: number | null;
  readonly sentence: string;
  /** One that is not `taken` is taken if the cluster's turn shows that it is needed. */
  readonly shortcuts: { cluster: string; name: string; cost: string; taken: boolean }[];
  readonly held: { cluster: string; reason: string }[];
}

/** `overrides`: whether a cluster's plan passes only because this rule is overridden. */
export function forecastStop(
  { clusters, unmeasured, sum }: StopEstimate,
  withinMs: number,
  held: Forecast["held"],
  overrides: (cluster: string, rule: string) => boolean,
): Forecast {
  const isShort = (name: string) => needsShortcuts(clusters[name], withinMs);
  const leastMs = sum(({ name, fullMs, shortestMs }) => (isShort(name) ? shortestMs : fullMs) ?? 0) ?? 0;
  const doubts = [
    ...(unmeasured.length > 0 ? [`no comparable stop or restart of ${listed(unmeasured)} is on record`] : []),
    ...(held.length > 0 ? [`${listed(held.map(({ cluster }) => cluster))} cannot begin now`] : []),
  ];
  const verdict = leastMs > withinMs ? "does-not-fit" : doubts.length > 0 ? "unknown" : "fits";
  const limit = inTwoUnits(withinMs);
  const hosts = sum(() => 0) ? `, with ${inTwoUnits(POWER_OFF_MS)} assumed for the power-off` : "";
  const takes = `by the slowest recent stops it takes ${doubts.length > 0 ? "at least " : ""}${inTwoUnits(leastMs)}${hosts}`;
  const sentence = {
    fits: `FITS in ${limit}: ${takes}.`,
    "does-not-fit": `DOES NOT FIT in ${limit}: ${takes}.`,
    unknown: `UNKNOWN whether it fits in ${limit}: ${doubts.join("; ")}.`,
  }[verdict];
  const shortcuts = Object.entries(clusters).flatMap(([cluster, timing]) =>
    timing.shortcuts.map(({ name, cost, overrides: rules }) => {
      const taken = rules.length > 0 ? rules.some((rule) => overrides(cluster, rule)) : isShort(cluster);
      return { cluster, name, cost, taken };
    }),
  );
  return { withinMs, verdict, expectedMs: doubts.length > 0 ? null : leastMs, sentence, shortcuts, held };
}

export const describeForecast = ({ sentence, shortcuts, held }: Forecast): string[] => [
  sentence,
  ...shortcuts.map(
    ({ cluster, name, cost, taken }) =>
      `${cluster} takes the shortcut ${name}${taken ? "" : " only if needed"}: ${cost}.`,
  ),
  ...held.map(({ cluster, reason }) => `${cluster} cannot begin now: ${reason}.`),
  "At the deadline nothing is killed: what is stopping goes on, and what is stuck is given up and reported.",
];
