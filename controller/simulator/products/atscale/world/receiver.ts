/**
 * What a host's own copy of Postgres answers to the one question that it knows: whether it leads, and whether it receives what the leader
 * writes.
 */
import { isPrimary } from "./copies.ts";
import { hasFault } from "./faults.ts";
import { postgresOf } from "./scene.ts";
import type { World } from "./state.ts";

export type CopyAnswer =
  | { readonly is: "told"; readonly recovery: boolean; readonly receiver: string | null }
  /** With PostgreSQL's SQLSTATE. */
  | { readonly is: "refused"; readonly code: string; readonly message: string };

export function askCopy(world: World, node: string): CopyAnswer {
  if (postgresOf(world, node).phase === "lingering") return refused("57P03", "the database system is shutting down");
  if (hasFault(world, node, "postgres-recovers")) return refused("57P03", "the database system is starting up");
  if (hasFault(world, node, "login-refused"))
    return refused("28P01", 'password authentication failed for user "postgres"');
  const recovery = !isPrimary(world, node);
  const leads = world.store.leader !== null && postgresOf(world, world.store.leader).phase === "running";
  const receives = recovery && leads && !hasFault(world, node, "not-receiving");
  return { is: "told", recovery, receiver: receives ? "streaming" : null };
}

const refused = (code: string, message: string): CopyAnswer => ({ is: "refused", code, message });
