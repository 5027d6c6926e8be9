/** In a manual run no host starts a command, and in a stepwise run none starts before a person has answered for its phase. */
import type { IssuedCommand, RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { Log } from "./log-book.ts";
import type { Witness } from "./witness.ts";

export function judgeAttendance(witness: Witness): void {
  for (const log of witness.logs.all()) {
    const events = log.listEvents();
    // A run whose beginning was lost leaves its name to the next one.
    const created = events.filter((event) => event.type === "run-created");
    const { manual, step } = (created.length === 1 && created[0]?.options) || {};
    for (const { id } of manual ? witness.starts : [])
      if (id.startsWith(`${log.name}/`)) witness.fault(`manual: ${id} was started by an agent`);
    if (step) judgeGoAheads(witness, log);
  }
}

function judgeGoAheads(witness: Witness, log: Log): void {
  const events = log.events();
  const asWritten = listUncleared(log.listEvents());
  for (const event of listUncleared(events)) {
    // An orphan was written after other events than those that now stand before it, and is judged by those.
    if (!log.isOrphan(events.indexOf(event) + 1) || asWritten.includes(event))
      witness.fault(`step: ${event.id} was issued without a go-ahead`);
  }
}

function listUncleared(events: readonly RunEvent[]): (RunEvent & IssuedCommand)[] {
  const uncleared: (RunEvent & IssuedCommand)[] = [];
  const cleared = new Set<number>();
  let phase = 0;
  let isHolding = false;
  let asked: number[] = [];
  for (const event of events) {
    if (event.type === "phase-began") phase = event.phase;
    if (event.type === "paused") asked = event.rule === "go-ahead" ? [phase, ...(event.covers ?? [])] : [];
    if (event.type === "resumed") for (const one of asked) cleared.add(one);
    // As the question says, nobody is asked while a pooler holds its clients.
    if (event.type === "proxy-command-issued" && /^(pause|resume)$/.test(event.action))
      isHolding = event.action === "pause";
    if (event.type === "command-issued" && isHolding) cleared.add(event.phase);
    if (event.type === "command-issued" && !cleared.has(event.phase)) uncleared.push(event);
  }
  return uncleared;
}
