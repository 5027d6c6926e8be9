/** The small form of the streams of runs and jobs: the first message is whole, and each later one has only the field `patch`. */

import { applyPatch, compare } from "fast-json-patch";
import { FLEET_TYPES } from "./fleet-client.ts";
import { normalizeMessage } from "./load-proto.ts";

const PATCHED = ["WatchRun", "WatchOrder"] as const;

export const hasPatches = (method: string): boolean => PATCHED.some((one) => one === method);

/** Replaces each message after the first by its patch. */
export async function* sendPatches<T extends object>(
  method: (typeof PATCHED)[number],
  messages: AsyncIterable<T>,
): AsyncGenerator<T | { patch: string }, void, void> {
  let before: object | undefined;
  for await (const message of messages) {
    // A patch applies to the message as its receiver has decoded it, with every default.
    const now = normalizeMessage(FLEET_TYPES[method].resolvedResponseType, message);
    yield before ? { patch: JSON.stringify(compare(before, now)) } : message;
    before = now;
  }
}

/** Makes each message whole again. A controller that knows no patches sends only whole ones. */
export async function* receivePatches<T>(messages: AsyncIterable<T>): AsyncGenerator<T, void, void> {
  let whole: T | undefined;
  for await (const message of messages) {
    const { patch } = message as { patch?: string };
    whole = whole && patch ? applyPatch(structuredClone(whole), JSON.parse(patch)).newDocument : message;
    yield whole;
  }
}
