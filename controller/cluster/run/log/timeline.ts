/** Where the time of a run went, from its journal. docs/reference.md defines the kinds of time. Pure. */

import { appendSpan, type Span, type TimeKind } from "../../../../shared/timeline/spans.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Plan } from "../../plan/plan-types.ts";
import type { Ended, RunEvent } from "../model/run-events.ts";
import { readWholePlan } from "../model/run-turns.ts";
import { phaseName } from "./run-log.ts";

export interface Timeline {
  /** The spans of the whole run, which cover every moment exactly once, in sequence. */
  readonly spans: readonly Span[];
  /** The spans of each node, with the nodes sorted by their first commands. A node has no span while it waits for other nodes. */
  readonly rows: ReadonlyMap<string, readonly Span[]>;
  /** The names that `Span.phase` refers to. */
  readonly phases: readonly string[];
}

/** Builds the timeline of a run from its events. `nowMs` is the wall time up to which an open run is shown. */
export function buildTimeline(events: readonly RunEvent[], nowMs: number): Timeline {
  const [first, ...rest] = events.filter((event) => !("ignorable" in event));
  if (first?.type !== "run-created") return { spans: [], rows: new Map(), phases: [] };
  const builder = new TimelineBuilder(first, rest);
  let lastMs = first.atMs;
  for (const event of rest) {
    builder.passTime(event.atMs - lastMs, event.databaseMs, event.type === "epoch-began");
    builder.applyEvent(event);
    lastMs = event.atMs;
  }
  if (rest.at(-1)?.type !== "run-ended") builder.passTime(nowMs - lastMs, undefined, false);
  return builder.finish();
}

/**
 * The kind of time that a command counts as. One that never started was only being delivered, and one whose end was not seen has an unknown
 * duration.
 */
export const KIND_BY_OUTCOME: Readonly<Record<Ended["outcome"], TimeKind>> = {
  exited: "command",
  signalled: "command",
  refused: "muster",
  void: "muster",
  interrupted: "unknown",
  unknown: "unknown",
};

interface OpenPhase {
  readonly isSerial: boolean;
  readonly unfinished: Set<string>;
  commands: number;
  /** The time since the phase's last command or serial step. Later events tell which nodes it was spent on. */
  waits: Span[];
}

interface OpenCommand extends Omit<Span, "toMs"> {
  readonly node: string;
  readonly isRemedy: boolean;
}

class TimelineBuilder {
  readonly #plan: Plan;
  readonly #hosts: ReadonlyMap<string, string>;
  readonly #kinds = new Map<string, TimeKind>();
  readonly #spans: Span[] = [];
  readonly #rows = new Map<string, Span[]>();
  readonly #phases = new Map<number, OpenPhase>();
  readonly #commands = new Map<string, OpenCommand>();
  readonly #openByKind = new Map<TimeKind, number>();
  #atMs = 0;
  #phase = 0;
  /** The number of phases planned so far, including those that a new plan of the turns has replaced. */
  #planned: number;
  #isPaused = false;

  constructor({ plan, cluster }: Extract<RunEvent, { type: "run-created" }>, events: readonly RunEvent[]) {
    this.#plan = readWholePlan(plan, events);
    this.#planned = plan.phases.length;
    this.#hosts = new Map(cluster.nodes.map(({ name, host }) => [name, host]));
    const isOver = events.some(({ type }) => type === "run-ended");
    for (const event of events) {
      if (event.type === "command-ended") this.#kinds.set(event.id, KIND_BY_OUTCOME[event.ended.outcome]);
      if (event.type !== "command-issued") continue;
      this.#kinds.set(event.id, isOver ? "unknown" : "command");
      this.#rows.set(event.node, []);
    }
  }

  /**
   * Adds the time between two events. A clock that went backwards adds nothing. With `isTakeover`, nobody knows when in this time the
   * controller died.
   */
  passTime(elapsedMs: number, databaseMs: number | undefined, isTakeover: boolean): void {
    if (elapsedMs <= 0) return;
    const fromMs = this.#atMs;
    if (this.#isPaused) this.#spend("paused", elapsedMs, true);
    else if (!isTakeover && this.#plan.phases[this.#phase]?.kind === "soak") this.#spend("database", elapsedMs, false);
    else if (isTakeover || databaseMs === undefined) this.#spend("unknown", elapsedMs, isTakeover);
    else {
      this.#spend("database", Math.min(databaseMs, elapsedMs), false);
      this.#spend("muster", Math.max(0, elapsedMs - databaseMs), false);
    }
    for (const [id, command] of isTakeover ? this.#commands : []) {
      this.#addToRow(command.node, { ...command, toMs: fromMs });
      this.#addToRow(command.node, { ...command, kind: "unknown", fromMs, toMs: this.#atMs });
      this.#commands.set(id, { ...command, fromMs: this.#atMs });
    }
  }

  applyEvent(event: RunEvent): void {
    switch (event.type) {
      case "phase-began": {
        const planned = this.#plan.phases[event.phase];
        const isSerial = planned?.mode === "serial" && issuesCommands(planned);
        this.#phases.set(event.phase, { isSerial, unfinished: new Set(event.nodes), commands: 0, waits: [] });
        break;
      }
      case "command-issued": {
        const { id, node, phase, remedy } = event;
        const kind = this.#kinds.get(id) ?? "command";
        const command = { kind, fromMs: this.#atMs, phase, node, isRemedy: remedy !== undefined };
        if (!remedy || remedy.node === node) this.#assignWaits(phase, node);
        this.#commands.set(id, command);
        this.#countCommand(command, 1);
        break;
      }
      case "command-ended":
        this.#endCommand(event.id);
        break;
      case "step-already":
      case "step-seen":
        this.#endStep(event.phase, event.node);
        break;
      case "phase-ended":
        this.#endPhase(event.phase);
        this.#phase = Math.min(event.phase + 1, this.#plan.phases.length - 1);
        break;
      case "turns-replanned":
        this.#endPhase(this.#phase);
        this.#phase = Math.min(this.#planned, this.#plan.phases.length - 1);
        this.#planned += event.phases.length;
        break;
      case "skipped":
        for (const phase of this.#phases.keys())
          if (this.#listActive(phase).includes(event.node)) this.#endStep(phase, event.node);
          else this.#phases.get(phase)?.unfinished.delete(event.node);
        this.#isPaused = false;
        break;
      case "host-dead":
        for (const [id, { node }] of this.#commands) if (this.#hosts.get(node) === event.host) this.#endCommand(id);
        break;
      case "paused":
      case "resumed":
      case "retry-asked":
      case "abort-asked":
        this.#isPaused = event.type === "paused";
        break;
      default:
    }
  }

  finish(): Timeline {
    for (const id of this.#commands.keys()) this.#endCommand(id);
    this.#endPhase(this.#phase);
    const phases = this.#plan.phases.map((_, index) => phaseName(this.#plan, index));
    return { spans: this.#spans, rows: this.#rows, phases };
  }

  /** Adds a span of this kind. With `hidesCommands`, the run's own bar shows this kind even while a command is open. */
  #spend(kind: TimeKind, ms: number, hidesCommands: boolean): void {
    if (ms === 0) return;
    const span = { kind, fromMs: this.#atMs, toMs: this.#atMs + ms, phase: this.#phase };
    this.#atMs = span.toMs;
    const busy = (["command", "unknown", "muster"] as const).find((one) => this.#openByKind.get(one));
    appendSpan(this.#spans, { ...span, kind: hidesCommands ? kind : (busy ?? kind) });
    const phase = this.#phases.get(this.#phase);
    if (!phase || phase.commands > 0) return;
    // If a node was still not ready after Muster's checks of other nodes, those checks cost it no time, so they count as waiting for the
    // database.
    const checks = kind === "database" && phase.waits.at(-1)?.kind === "muster" ? phase.waits.pop() : undefined;
    appendSpan(phase.waits, { ...span, fromMs: checks?.fromMs ?? span.fromMs });
  }

  #countCommand({ kind, phase: index, isRemedy }: OpenCommand, change: 1 | -1): void {
    this.#openByKind.set(kind, (this.#openByKind.get(kind) ?? 0) + change);
    const phase = this.#phases.get(index);
    if (!phase || isRemedy) return;
    phase.commands += change;
    if (change < 0) phase.waits = [];
  }

  #endCommand(id: string): void {
    const command = this.#commands.get(id);
    if (!command) return;
    this.#commands.delete(id);
    this.#countCommand(command, -1);
    this.#addToRow(command.node, { ...command, toMs: this.#atMs });
  }

  #endStep(index: number, node: string): void {
    this.#assignWaits(index, node);
    const phase = this.#phases.get(index);
    phase?.unfinished.delete(node);
    if (phase?.isSerial) phase.waits = [];
  }

  #endPhase(index: number): void {
    for (const node of this.#listActive(index)) this.#assignWaits(index, node);
    this.#phases.delete(index);
  }

  #listActive(index: number): string[] {
    const phase = this.#phases.get(index);
    return [...(phase?.unfinished ?? [])].slice(0, phase?.isSerial ? 1 : undefined);
  }

  #assignWaits(index: number, node: string): void {
    for (const span of this.#phases.get(index)?.waits ?? []) this.#addToRow(node, span);
  }

  #addToRow(node: string, span: Span): void {
    const row = this.#rows.get(node) ?? [];
    this.#rows.set(node, row);
    appendSpan(row, span);
  }
}
