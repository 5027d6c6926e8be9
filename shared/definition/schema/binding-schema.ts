/** Roles that move by themselves. */
import { z } from "zod";
import { durationSchema } from "../duration.ts";
import { expression, name, template } from "./parts.ts";

/**
 * If no node holds the binding, each node's copy shows how far it has come, and the furthest is the next to hold it. All of these are CEL
 * over the node's values.
 */
export const mostAdvancedSchema = z
  .strictObject({
    /** What it is a copy of, as in `identity`: copies of different things are never compared. */
    of: expression.optional(),
    /** A list of numbers, the most significant first: how far the copy has come. */
    by: expression.optional(),
    /** In place of `by`, for copies that are only partly ordered: the transactions that it holds, as text such as `a:1-5:8,b:1-3`. */
    set: expression.optional(),
    /** True if a copy can be read only once an earlier phase of the start has started its server. The run then chooses the node. */
    afterStart: z.boolean().optional(),
    /** True if the last of these numbers is a lower bound: the node crashed and reports its last checkpoint, so it may have come further. */
    atLeast: expression.optional(),
    /** If the copy holds the record of its writer's shutdown: the highest last number that belongs to that record. Otherwise unknown. */
    endsAt: expression.optional(),
    /** True if the node is known to hold no data of any cluster, as after a replaced disk. It is refused as the first. */
    empty: expression.optional(),
    /** For people: what is compared. */
    says: expression,
    /**
     * True if these also tell of a node that runs, as where SQL says how far it came, and a file once it is stopped. Then a stop goes by them too
     * where no listing shows who is bound. Left out: only what is stopped is compared.
     */
    whileRunning: z.boolean().default(false),
    /** For runbooks: what a person must see of every other copy. Left out: the person compares them to find the furthest. */
    byHand: template.optional(),
  })
  .refine(({ by, set }) => (by === undefined) !== (set === undefined), {
    error: "furthest needs either `by` (a list of numbers) or `set` (a set of transactions)",
  })
  .refine(({ set, atLeast }) => set === undefined || atLeast === undefined, {
    path: ["atLeast"],
    error: "`atLeast` belongs to `by`: let `set` be unknown where it may be incomplete",
  });

/** A role that moves by itself and is read, never declared, such as the leader. */
export const bindingSchema = z.strictObject({
  title: z.string(),
  /** The candidates have the first of these roles that exists in the cluster. */
  among: z.array(name).min(1),
  probe: name,
  /** CEL over the probe's value yielding the rows. */
  rows: expression,
  /** Keys of a row that are compared with the node's member, name and host: ignoring case and port, short or full name. */
  match: z.array(z.string()).min(1),
  /** CEL over `row`: true for the bound node. */
  is: expression,
  /** What people call a listed node that is not the bound node. */
  others: z.string().optional(),
  /** CEL over the probe's value: identity of what is led; null if unknown. */
  identity: expression.optional(),
  /** CEL over `row` and the probe's value: what to record for people. */
  detail: expression.optional(),
  /** Listings may disagree for a moment: a plan probes again until they have disagreed for this long. */
  disagreesFor: durationSchema.prefault("0s"),
  /** CEL over one row, for people: how the listing describes that member. */
  row: expression.optional(),
  /** CEL over the listing, for people: what else it says. */
  about: expression.optional(),
  furthest: mostAdvancedSchema.optional(),
});
