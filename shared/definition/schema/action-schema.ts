/** The commands that change a node. */
import { z } from "zod";
import { durationSchema } from "../duration.ts";
import { environmentKeys } from "./environment-schema.ts";
import { expression, name, parameterName, template } from "./parts.ts";

const parameterSchema = z.strictObject({ pattern: z.string(), why: z.string() });

export const actionSchema = z
  .strictObject({
    /** argv; each element is a template. Never runs a shell. */
    run: z.array(template).min(1),
    user: template.optional(),
    /** A role with exactly one node: the command runs there. Goal, parameters and debt stay those of the phase's node. */
    via: name.optional(),
    /** Run in a login session of that user: PAM limits, profile. */
    login: z.boolean().default(false),
    /** Run with the limits that PAM gives that user, who needs no shell. For a command that leaves a server running. */
    limits: z.boolean().optional(),
    ...environmentKeys,
    parameters: z.record(parameterName, parameterSchema).default({}),
    /** CEL over the node's values, by parameter. Evaluated right before the command with new readings, and recorded with it. */
    given: z.record(parameterName, expression).default({}),
    /**
     * The condition that this action makes true. A node that already meets it gets no command. Left out if no probe can show the result (a
     * snapshot): then it runs once, and only its exit code counts.
     */
    goal: name.optional(),
    /** Runs one command for each value of this list, one after the other; the value becomes that parameter. */
    each: z.strictObject({ parameter: parameterName, of: expression }).optional(),
    /**
     * Values recorded right before the command is issued; expressions read them as `mark.NAME`. Example: the length of a log, so that only
     * later lines count.
     */
    marks: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), expression).default({}),
    /** Condition that shows that a node is already on its way to the goal: Muster waits for it and sends no command. */
    underway: name.optional(),
    /**
     * The command takes its node down although its goal is not that of a stop, as a restart does. Checks and proxies then treat it as a stop.
     * Left out: whether the action has `restart` in its name.
     */
    takesDown: z.boolean().optional(),
    /** Its goal cannot hold sooner. Only for the estimate of a plan without a history. */
    takesAtLeast: durationSchema.optional(),
    /** Names its phase where it runs as a `before` or an `after`. Default: its own name. */
    title: z.string().max(100).optional(),
    /** Housekeeping before another action, which no client notices: a short plan names it once, and gives it no row. */
    minor: z.boolean().optional(),
    /** Never on two nodes at once: before a parallel phase, nodes that need it are handled one by one, each with the phase's own action. */
    alone: z.boolean().default(false),
    /** For an action without a goal that the procedure is safe without: if it cannot run or fails, the run says so and continues. */
    optional: z.boolean().optional(),
    /** Requirements that must hold right before each of its commands, in every procedure. */
    requires: z.array(name).default([]),
    /** A flag option. If it is off, the action is left out of every procedure. */
    when: z.string().optional(),
    /**
     * What the action switches off. This is recorded first, as a debt until `paidBy` (a condition) holds on that node again, through the same
     * run or a step of a later one. `was`: the old value, as CEL over the node's values. `paidOnlyIf`: a further condition, for a `paidBy`
     * that also holds while the debt cannot be paid, so that the step goes on and the debt stays.
     */
    owes: z
      .strictObject({ what: z.string(), was: expression.optional(), paidBy: name, paidOnlyIf: name.optional() })
      .optional(),
    /**
     * What the host does by itself some time after the command, even if the run is paused: `after` is CEL yielding seconds, null if there is
     * no such limit; `does` is a text for people.
     */
    cutOff: z.strictObject({ after: expression, does: z.string() }).optional(),
    /** `reboot`: a changed boot id means success. */
    ends: z.enum(["exit", "reboot"]).default("exit"),
    /** After this time, the command is reported as still running; it is never killed. */
    expected: durationSchema.prefault("10m"),
    /** For runbooks: how a person does the same on a host without the agent. */
    byHand: z.string().optional(),
    source: z.string().optional(),
  })
  .refine(({ optional, goal, owes }) => !optional || (goal === undefined && owes === undefined), {
    path: ["optional"],
    error: "an action with a goal or a debt cannot be optional: later steps rely on it",
  })
  .refine(({ limits, user }) => !limits || user !== undefined, {
    path: ["limits"],
    error: "an action with `limits` needs a `user`, whose limits it gets",
  });
