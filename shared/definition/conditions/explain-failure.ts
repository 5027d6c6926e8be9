/** Says for an operator why an expression has no value, without the terms of the expression language. Pure. */
import { isProbeVariable } from "./scope.ts";

const ABSENT: Readonly<Record<string, string>> = {
  row: "no listing shows this node",
  bearer: "no listing shows which node leads",
};

export const explainAbsence = (name: string): string =>
  Object.hasOwn(ABSENT, name) ? (ABSENT[name] ?? "") : `there is no result of ${name}`;

/** `error`: the library's message. `names`: what the expression reads. */
export function explainFailure(error: string, names: Iterable<string>): string {
  const probes = [...names].filter(isProbeVariable);
  const subject = probes.length > 0 ? `unexpected output of ${probes.join(" or ")}` : "unexpected data";
  return `${subject}: ${describeMismatch(error)} (muster product test on that host shows the details)`;
}

function describeMismatch(error: string): string {
  if (/index out of (bounds|range)/i.test(error)) return "an expected entry is missing";
  const key = /^No such key: (.{1,80})/.exec(error)?.[1];
  return key === undefined ? "a value has a form that the definition does not know" : `"${key}" is missing`;
}
