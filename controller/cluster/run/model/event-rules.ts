/**
 * Lists what the controller must know about each type of run event in order to write it. A new type does not compile without its line here.
 */
import type { RunEvent } from "./run-events.ts";

type EventType = RunEvent["type"];

/** The types of event that carry a token. After such an event, only observations that were requested later count. */
type TokenEvent = Extract<RunEvent, { readonly token: number }>["type"];

type EventRules = {
  readonly [T in EventType]: {
    /** Whether the event carries a token. The compiler checks this against the event's type. */
    readonly token: T extends TokenEvent ? true : false;
    /**
     * Whether the event is written only together with a command, and so only while commands may be issued. Without its command, such an
     * event would be decided and written again and again.
     */
    readonly needsCommandRight: boolean;
    /**
     * Whether the next probes may be requested while the event is being written, because it says only what was seen. After any other event,
     * everything waits until it is in the journal.
     */
    readonly probesMayFollow: boolean;
  };
};

export const EVENT_RULES = {
  "run-created": { token: true, needsCommandRight: false, probesMayFollow: false },
  "epoch-began": { token: true, needsCommandRight: false, probesMayFollow: false },
  "looked-anew": { token: false, needsCommandRight: false, probesMayFollow: false },
  "phase-began": { token: false, needsCommandRight: false, probesMayFollow: true },
  "turns-replanned": { token: true, needsCommandRight: false, probesMayFollow: false },
  "held-listed": { token: false, needsCommandRight: true, probesMayFollow: false },
  "step-already": { token: false, needsCommandRight: false, probesMayFollow: true },
  "command-issued": { token: false, needsCommandRight: true, probesMayFollow: false },
  "command-ended": { token: true, needsCommandRight: false, probesMayFollow: false },
  "command-shown": { token: false, needsCommandRight: true, probesMayFollow: false },
  "command-withdrawn": { token: false, needsCommandRight: false, probesMayFollow: false },
  "command-performed": { token: true, needsCommandRight: false, probesMayFollow: false },
  "gate-overruled": { token: true, needsCommandRight: false, probesMayFollow: false },
  "soak-noted": { token: true, needsCommandRight: false, probesMayFollow: false },
  "step-seen": { token: false, needsCommandRight: false, probesMayFollow: true },
  "change-checked": { token: false, needsCommandRight: false, probesMayFollow: false },
  "phase-ended": { token: true, needsCommandRight: false, probesMayFollow: false },
  remembered: { token: false, needsCommandRight: false, probesMayFollow: false },
  "debt-owed": { token: false, needsCommandRight: true, probesMayFollow: false },
  "debt-paid": { token: false, needsCommandRight: false, probesMayFollow: false },
  "proxy-command-issued": { token: false, needsCommandRight: true, probesMayFollow: false },
  "proxy-command-ended": { token: true, needsCommandRight: false, probesMayFollow: false },
  "proxies-drained": { token: true, needsCommandRight: false, probesMayFollow: false },
  "proxies-routed": { token: false, needsCommandRight: false, probesMayFollow: true },
  paused: { token: false, needsCommandRight: false, probesMayFollow: false },
  resumed: { token: true, needsCommandRight: false, probesMayFollow: false },
  "retry-asked": { token: true, needsCommandRight: false, probesMayFollow: false },
  skipped: { token: true, needsCommandRight: false, probesMayFollow: false },
  "host-dead": { token: true, needsCommandRight: false, probesMayFollow: false },
  "abort-asked": { token: true, needsCommandRight: false, probesMayFollow: false },
  "run-ended": { token: false, needsCommandRight: false, probesMayFollow: false },
} as const satisfies EventRules;

/**
 * Returns all events of a decision, or none if one of them needs the right to issue commands and `mayIssue` is false. A decision is written
 * whole or not at all: a step that ended without the debt that was decided with it would never record that debt.
 */
export const selectWritable = <E extends { readonly type: EventType }>(
  events: readonly E[],
  mayIssue: boolean,
): readonly E[] => (mayIssue || !events.some(({ type }) => EVENT_RULES[type].needsCommandRight) ? events : []);

export const takesToken = <E extends { readonly type: EventType }>(
  event: E,
): event is Extract<E, { readonly type: TokenEvent }> => EVENT_RULES[event.type].token;

export const probesMayFollow = (type: EventType): boolean => EVENT_RULES[type].probesMayFollow;
