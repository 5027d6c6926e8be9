/** Who a node is, and whether it takes writes on its own. */
import { z } from "zod";
import { durationSchema } from "../duration.ts";
import { expression, name, selectorSchema } from "./parts.ts";

/** Both expressions yield text. The value that is known before a change is recorded, and both must yield it again. */
const identityPartSchema = z
  .strictObject({
    /** What the running server says. */
    is: expression.optional(),
    /** What its configuration would make it at the next start. */
    next: expression.optional(),
    on: selectorSchema.default("all"),
    /** With `[roll]`, an outage may change it on all nodes. */
    verbs: z.array(z.string()).min(1).default(["stop", "restart", "roll"]),
    /** The name of its refusal. A check of that name takes its place before a stop. */
    rule: name.optional(),
    passesWhen: z.string().optional(),
  })
  .refine(({ is, next }) => (is ?? next) !== undefined, { error: "write `is`, `next` or both" });

export const identitySchema = z.strictObject({
  name: identityPartSchema.optional(),
  cluster: identityPartSchema.optional(),
  data: identityPartSchema.optional(),
  replication: identityPartSchema.optional(),
});

/** For a product in which only one node, or one group of nodes, may take writes. */
export const writersSchema = z.strictObject({
  on: selectorSchema.default("all"),
  /** Text, from the node's own answer: empty if it takes no writes, and otherwise the same for all nodes that replicate each other's. */
  group: expression,
  /**
   * A list of texts, where no one name stands for a group: `group` is then the node's own name, and these are the members that it lists.
   * Two nodes are rivals only if neither lists the other, since one list may be out of date.
   */
  lists: expression.optional(),
  /** How long two groups may take writes during a hand-over. */
  overlap: durationSchema.prefault("5s"),
  /** What a person does on a node that must give way, so that its writes are kept. `{option}` is an option's value. */
  remedy: z.string().min(1),
  /** What a person does so that `group` is known, where that needs a login that a site may not have set up. */
  checkedWhen: z.string().optional(),
});

export type IdentityPart = keyof z.infer<typeof identitySchema>;
export type IdentityPartDefinition = z.infer<typeof identityPartSchema>;
