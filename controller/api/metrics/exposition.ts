/** The text format of Prometheus, version 0.0.4. Pure. */
import { METRICS, type MetricName } from "./catalogue.ts";

export const METRICS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

type LabelOf<N extends MetricName> = (typeof METRICS)[N]["labels"][number];

export interface Sample<N extends MetricName = MetricName> {
  readonly labels: Readonly<Record<LabelOf<N>, string>>;
  readonly value: number;
}

export interface Histogram {
  /** Upper limit of each bucket, and how many values are not above it. */
  readonly buckets: readonly (readonly [limit: number, count: number])[];
  readonly count: number;
  readonly sum: number;
}

/** All of the catalogue: one that is forgotten does not compile. */
export type AllSamples = {
  readonly [N in MetricName]: (typeof METRICS)[N]["type"] extends "histogram" ? Histogram : readonly Sample<N>[];
};

export function exposition(all: AllSamples): string {
  const lines = (Object.keys(METRICS) as MetricName[]).flatMap((name) => {
    const { type, help } = METRICS[name];
    const values = all[name];
    const rows =
      "buckets" in values ? histogram(name, values) : values.map((one) => sample(name, one.labels, one.value));
    return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...rows];
  });
  return `${lines.join("\n")}\n`;
}

function histogram(name: string, { buckets, count, sum }: Histogram): string[] {
  return [
    ...buckets.map(([limit, within]) => sample(`${name}_bucket`, { le: String(limit) }, within)),
    sample(`${name}_bucket`, { le: "+Inf" }, count),
    sample(`${name}_sum`, {}, sum),
    sample(`${name}_count`, {}, count),
  ];
}

function sample(name: string, labels: Readonly<Record<string, string>>, value: number): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  return `${name}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${value}`;
}

const escaped = (text: string) => text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
