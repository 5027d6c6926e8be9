/** A request for an approval with all its options, in the same words on every screen. Pure. */

import { readVerb } from "../verbs.ts";
import { formatOptions, isHostVerb, type RequestOptions } from "./format-request.ts";

interface AskedChange {
  readonly verb: string;
  readonly clusters: readonly string[];
  /** As in a message. */
  readonly options: (RequestOptions & { readonly setJson: string }) | null;
  readonly onPause: string;
}

/** Such as `roll db --override two-leaders --while-down change`. */
export function formatAskedChange({ verb, clusters, options, onPause }: AskedChange): string {
  const isOfHosts = isHostVerb(readVerb(verb));
  const set = JSON.parse(options?.setJson || "{}") as Readonly<Record<string, unknown>>;
  const flags = formatOptions({ ...options, set, ...(isOfHosts && { hosts: [] }) });
  const subjects = isOfHosts ? (options?.hosts ?? []) : clusters;
  return [verb, ...subjects, flags, onPause === "abort" ? "--on-pause abort" : ""].filter(Boolean).join(" ");
}
