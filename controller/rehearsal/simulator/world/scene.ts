/**
 * The working copy of a world during one step, and what the parts of a step do to it: they open and end calls, report harm, and schedule
 * events.
 */
import type { Call, Effect } from "../model.ts";
import type { AnyWorld, CallEnds, Scheduled } from "./state.ts";

/** A clone that is changed in place, with the effects for the shell so far. `E` includes the product's own. */
export interface Scene<W, E = Effect> {
  readonly world: W;
  readonly effects: E[];
}

export interface AnyScene {
  readonly world: Pick<AnyWorld, "nowMs" | "calls">;
  readonly effects: { push(effect: Effect): unknown };
}

/** The exit code that a shell reports for a killed program. */
const KILLED_EXIT = 137;

type Unstamped<T> = T extends unknown ? Omit<T, "atMs"> : never;

export function emit(scene: AnyScene, effect: Unstamped<Effect>): void {
  scene.effects.push({ ...effect, atMs: scene.world.nowMs } as Effect);
}

export function harm(scene: AnyScene, name: string, node: string, message: string): void {
  emit(scene, { type: "harm", harm: name, node, message });
}

export function schedule<D>(scene: { readonly world: Scheduled<D> }, afterMs: number, due: NoInfer<D>): void {
  const { world } = scene;
  world.appointmentCount += 1;
  world.agenda.push({ atMs: world.nowMs + afterMs, order: world.appointmentCount, due });
}

/** Logged once for each node that it acts on. */
export function openCall<C extends Call>(
  scene: { readonly world: AnyWorld<unknown, C>; readonly effects: AnyScene["effects"] },
  call: C,
): C {
  const { world } = scene;
  world.callCount = call.n;
  world.calls[call.id] = call;
  for (const node of nodesOf(call)) emit(scene, { type: "began", call: { ...call, node } });
  return call;
}

/** Splits an argument `--name=value` of a call. */
export function splitOption(word: string): [string, string?] {
  const at = word.indexOf("=");
  return word.startsWith("--") && at > 0 ? [word.slice(0, at), word.slice(at + 1)] : [word];
}

export function say(scene: AnyScene, call: string, stream: "out" | "err", text: string): void {
  if (text !== "" && scene.world.calls[call]) emit(scene, { type: "said", call, stream, text });
}

export function endCall(scene: AnyScene, id: string, exit: number | null): void {
  const call = scene.world.calls[id];
  if (!call) return;
  delete scene.world.calls[id];
  for (const node of nodesOf(call)) emit(scene, { type: "ended", call: { ...call, node }, exit });
}

/** Prints the rest of a call's output and ends it. */
export function finishCall(scene: AnyScene, due: Omit<CallEnds, "kind">): void {
  say(scene, due.call, "out", due.out);
  say(scene, due.call, "err", due.err);
  endCall(scene, due.call, due.exit);
}

/** The nodes' host is back: commands from before were killed long ago. */
export function killCalls(scene: AnyScene, nodes: readonly string[]): void {
  for (const call of Object.values(scene.world.calls))
    if ([call.node, ...nodesOf(call)].some((node) => nodes.includes(node))) endCall(scene, call.id, KILLED_EXIT);
}

export function hostOf<H>(world: { readonly hosts: Readonly<Record<string, H>> }, node: string): H {
  const host = world.hosts[node];
  if (!host) throw new RangeError(`unknown simulated host ${node}`);
  return host;
}

const nodesOf = ({ node, targets = [] }: Call) => (targets.length === 0 ? [node] : targets);
