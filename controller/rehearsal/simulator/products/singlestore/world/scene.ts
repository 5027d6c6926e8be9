/**
 * Reads and changes the working copy of a world during one step.
 */
import type { Effect as CommonEffect } from "../../../model.ts";
import { type Scene as AnyScene, say as sayBytes } from "../../../world/scene.ts";
import type { SqlAnswer } from "./sql/answer.ts";
import type { Node, World } from "./state.ts";

export { emit, endCall, harm, schedule } from "../../../world/scene.ts";

/** What the shell performs, in order. */
type Effect = CommonEffect | OwnEffect;

export type OwnEffect =
  | { readonly type: "answered"; readonly call: string; readonly answer: SqlAnswer }
  /** One line for the node's memsql.log. */
  | { readonly type: "logged"; readonly node: string; readonly line: string };

export type Scene = AnyScene<World, Effect>;

export const say = (scene: Scene, call: string, stream: "out" | "err", text: string): void =>
  sayBytes(scene, call, stream, bytesOf(text));

export function nodeOf(world: World, name: string): Node {
  const node = world.nodes[name];
  if (!node) throw new RangeError(`unknown simulated node ${name}`);
  return node;
}

/** The node, unless it has restarted since. */
export function sameLife(world: World, due: { readonly node: string; readonly life: number }): Node | null {
  const node = nodeOf(world, due.node);
  return node.life === due.life ? node : null;
}

/** The world's text has one character per byte. */
export function bytesOf(text: string): string {
  return Buffer.from(text).toString("latin1");
}
