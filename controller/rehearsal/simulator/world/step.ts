/**
 * A simulated cluster as a state machine: (world, event, now) -> world and effects. No clock, randomness or I/O. The product gives the rules.
 */
import type { Call, Effect, Fault, Request, WorldEvent } from "../model.ts";
import { type AnyScene, endCall, type Scene } from "./scene.ts";
import { type AnyDue, type AnyWorld, takeNext } from "./state.ts";

/** `S`: the working copy that they change. `D`: the kinds of events that can be due. */
interface Rules<S extends AnyScene, D extends AnyDue> {
  /** What each kind of scheduled event does. */
  readonly scheduled: { readonly [K in D["kind"]]: (scene: S, due: D & { readonly kind: K }) => void };
  /** A dead host does not finish its output: the events of its calls are dropped. */
  isDead?(world: S["world"], node: string): boolean;
  called(scene: S, request: Request): void;
  inject(scene: S, fault: Fault): void;
  clear(scene: S, fault: Fault): void;
  /** The process of a service exists, or was killed. */
  spawned(scene: S, event: Extract<WorldEvent, { type: "spawned" }>): void;
  died(scene: S, event: Extract<WorldEvent, { type: "died" }>): void;
  /** A probe ended without an answer, because its caller was killed. */
  probeGone?(scene: S, call: string): void;
  /** What passes by itself, before each event. */
  timePassed?(scene: S): void;
  /** What follows from any change, after each event. */
  settle?(scene: S): void;
}

/** The step processes all events due by `nowMs`, in order and each at its own time, and then the given event. `X`: the product's own effects. */
export function stepBy<W extends AnyWorld<D>, D extends AnyDue, X = never>(rules: Rules<Scene<W, Effect | X>, D>) {
  // `inPlace` saves the copy for a caller that does not keep earlier worlds.
  return (before: W, event: WorldEvent, nowMs: number, inPlace = false): Scene<W, Effect | X> => {
    const scene: Scene<W, Effect | X> = { world: inPlace ? before : copyOf(before), effects: [] };
    const { world } = scene;
    const passTo = (ms: number) => {
      world.nowMs = Math.max(world.nowMs, ms);
      rules.timePassed?.(scene);
    };
    for (let next = takeNext<D>(world, nowMs); next; next = takeNext<D>(world, nowMs)) {
      passTo(next.atMs);
      happen(rules, scene, next.due);
      rules.settle?.(scene);
    }
    passTo(nowMs);
    apply(rules, scene, event);
    rules.settle?.(scene);
    return scene;
  };
}

/** Of a world, which is plain data without a class or a cycle: `structuredClone` takes several times as long. What was set up never changes. */
function copyOf<T>(value: T, key = ""): T {
  if (typeof value !== "object" || value === null || key === "setup") return value;
  if (Array.isArray(value)) return value.map((each) => copyOf(each)) as T;
  const copy: Record<string, unknown> = {};
  for (const name in value) copy[name] = copyOf(value[name], name);
  return copy as T;
}

function happen<S extends AnyScene, D extends AnyDue>(rules: Rules<S, D>, scene: S, due: D): void {
  if (due.call !== undefined && rules.isDead?.(scene.world, scene.world.calls[due.call]?.node ?? "")) return;
  rules.scheduled[due.kind as D["kind"]](scene, due);
}

/** For an event of a call: does nothing once the call has ended. */
export const withCall =
  <S extends AnyScene>(act: (scene: S, call: Call) => void) =>
  (scene: S, due: { readonly call: string }): void => {
    const call = scene.world.calls[due.call];
    if (call) act(scene, call);
  };

function apply<S extends AnyScene, D extends AnyDue>(rules: Rules<S, D>, scene: S, event: WorldEvent): void {
  switch (event.type) {
    case "passed":
      break;
    case "called":
      rules.called(scene, event.request);
      break;
    case "caller-gone":
      // A probe ends when its caller is killed; a command continues without its caller.
      if (scene.world.calls[event.call]?.changes !== false) break;
      endCall(scene, event.call, null);
      rules.probeGone?.(scene, event.call);
      break;
    case "fault":
      if (event.on) rules.inject(scene, event.fault);
      else rules.clear(scene, event.fault);
      break;
    case "spawned":
      rules.spawned(scene, event);
      break;
    case "died":
      rules.died(scene, event);
      break;
  }
}
