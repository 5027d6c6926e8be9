/** In a manual run no host starts a command, and in a stepwise run none starts before a person has answered for its phase. */
import type { RunEvent } from "../../../controller/run/model/run-events.ts";
import type { Witness } from "./witness.ts";

export function judgeAttendance(witness: Witness): void {
  for (const log of witness.logs.all()) {
    const events = log.listEvents();
    // A run whose beginning was lost leaves its name to the next one.
    const created = events.filter((event) => event.type === "run-created");
    const { manual, step } = (created.length === 1 && created[0]?.options) || {};
    for (const { id } of manual ? witness.starts : [])
      if (id.startsWith(`${log.name}/`)) witness.fault(`manual: ${id} was started by an agent`);
    if (step) judgeGoAheads(witness, log.events());
  }
}

function judgeGoAheads(witness: Witness, events: Iterable<RunEvent>): void {
  const cleared = new Set<number>();
  let [phase, isAsking] = [0, false];
  for (const event of events) {
    if (event.type === "phase-began") phase = event.phase;
    if (event.type === "paused") isAsking = event.rule === "go-ahead";
    if (event.type === "resumed" && isAsking) cleared.add(phase);
    if (event.type === "command-issued" && !cleared.has(event.phase))
      witness.fault(`step: ${event.id} was issued without a go-ahead`);
  }
}
