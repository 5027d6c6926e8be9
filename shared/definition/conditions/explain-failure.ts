/** Says for an operator why an expression has no value, without the terms of the expression language. Pure. */
import { isProbeVariable } from "./scope.ts";

type Values = Readonly<Record<string, unknown>>;

const ABSENT: Readonly<Record<string, string>> = {
  row: "no listing shows this node",
  bearer: "no listing shows which node leads",
};

export const explainAbsence = (name: string): string =>
  Object.hasOwn(ABSENT, name) ? (ABSENT[name] ?? "") : `there is no result of ${name}`;

/** `error`: the library's message. `names`: what the expression reads from `scope`. */
export function explainFailure(error: string, names: readonly string[], scope: Values): string {
  const key = /^No such key: (.{1,80})/.exec(error)?.[1];
  const failed = key === undefined ? null : explainFailedStatement(key, names, scope);
  if (failed !== null) return failed;
  const probes = names.filter(isProbeVariable);
  const subject = probes.length > 0 ? `unexpected output of ${probes.join(" or ")}` : "unexpected data";
  return `${subject}: ${describeMismatch(error, key)} (muster product test on that host shows the details)`;
}

/** A statement of an sql probe has no rows if it failed or exceeded a limit. The probe's value says why. */
function explainFailedStatement(statement: string, names: readonly string[], scope: Values): string | null {
  const peers = names.includes("peers") && Array.isArray(scope.peers) ? (scope.peers as Values[]) : [];
  const values = [...names.map((name) => [name, scope[name]] as const), ...peers.flatMap(Object.entries)];
  for (const [probe, value] of values) {
    const reason = (value as { failed?: Values } | null | undefined)?.failed?.[statement];
    if (typeof reason === "string") return `the statement "${statement}" of ${probe} failed: ${reason}`;
  }
  return null;
}

function describeMismatch(error: string, key: string | undefined): string {
  if (/index out of (bounds|range)/i.test(error)) return "an expected entry is missing";
  return key === undefined ? "a value has a form that the definition does not know" : `"${key}" is missing`;
}
