/** What a plan or a command needs to be accepted, and what a plan tells besides. */
import { z } from "zod";
import { expectedByProbe, expression, name, selectorSchema, template, timeSchema } from "./parts.ts";

/**
 * What must hold across several nodes. An unknown node never counts as meeting the condition; if no node may meet it, an unknown one counts
 * as meeting it.
 */
export const requirementSchema = z.strictObject({
  of: selectorSchema,
  /** The condition that is evaluated on each. */
  show: name,
  /**
   * `all` and `majority`: of the declared nodes. `planned`: all that are not left out, and at least one. `told`: one node shows it and none
   * contradicts (when one node reports about the whole). `none`: no node shows it. A number: at least that many.
   */
  enough: z.union([z.enum(["all", "planned", "majority", "told", "none"]), z.int().min(1)]),
  /** The node about to be acted on is counted as it is, counted as down, left out, or the only one that counts. */
  self: z.enum(["counted", "down", "out", "only"]).default("counted"),
  /** A number option: with `--override NAME`, this many may be missing from `all`. */
  allBut: z.string().optional(),
  /** A number option: this many may always be missing from `all`. */
  lessBy: z.string().optional(),
  /** For a floor that a whole stop must go below: the requirement under which it does so without asking. */
  crossedIf: name.optional(),
  /** It cannot hold while one of these nodes is stopped, so a return that would wait for it is refused. */
  needsRunning: selectorSchema.optional(),
  /** How long a run waits for it before it pauses; a plan does not wait. */
  waits: timeSchema.optional(),
  /** Label in the status, with how many meet it and how many can still be lost: "admins 3/3, 1 spare". */
  status: z.string().optional(),
  /** What is required, for people. */
  says: z.string(),
  passesWhen: z.string(),
  overridable: z.boolean().default(false),
  source: z.string().optional(),
});

/** How many more nodes of a group may fail, where no requirement tells it. The console shows it, and no decision reads it. */
export const toleranceSchema = z.strictObject({
  title: z.string().min(1),
  of: selectorSchema,
  /** CEL on each node of the group that is up: whether it could serve in place of the others. One such node must stay. */
  takesOver: expression.default("true"),
  /** CEL on the same nodes, yielding a further limit. The lowest counts; below 0, too few are left. */
  spare: expression.optional(),
  /** The nodes on which `spare` is evaluated instead, whether they are up or not. */
  toldBy: selectorSchema.optional(),
  /** What the number leaves out. */
  note: z.string().optional(),
});

/** Refuses a plan, unless overridden by name. */
const ruleShape = z.strictObject({
  verbs: z.array(z.string()).min(1),
  on: selectorSchema,
  /**
   * Which of these nodes: those that get a command (default), those left out (`--without`), or all. `starting`: those that are not up and
   * will be started, and those of a host that returns.
   */
  about: z.enum(["acted", "left-out", "every", "starting"]).default("acted"),
  /** With `left-out`: an unattended stop does not judge a silent node whose power device says that its host is off. */
  unlessOff: z.boolean().optional(),
  /** Flag options that enable or disable the rule. */
  when: z.string().optional(),
  unless: z.string().optional(),
  /**
   * CEL over the node's values, `row` (the listing's row about this node) and `bearer` (the values of the first binding's bound node).
   * False refuses.
   */
  passes: expression.optional(),
  /** CEL over the node's values: refuses if two nodes yield different values. */
  agree: expression.optional(),
  /** Numbers, as CEL: the measured value, and the limit that it may reach by itself. A refused plan says whether it is getting there. */
  falls: z.strictObject({ value: expression, to: expression }).optional(),
  /** What to do if the result is unknown. With `warn` the plan says "Not checked" and why; `pass` leaves out why on a stopped node. */
  unknown: z.enum(["refuse", "pass", "warn"]).default("refuse"),
  /** CEL yielding text. */
  says: expression,
  /** `{option}` is an option's value. */
  passesWhen: z.string(),
  /** Replaces `passesWhen` where the rule cannot be checked. Write it if that advises to move or give up data. */
  checkedWhen: z.string().optional(),
  /** One text stands for all probes that it reads. Left out: `passesWhen`. */
  byHand: z.union([template, expectedByProbe]).optional(),
  overridable: z.boolean().default(true),
  /** With `overridable: false`: a person may still vouch for what Muster cannot check. */
  overridableIfUnknown: z.boolean().optional(),
  /** It says what a cluster file may declare, and reads only `node` and `option`. `check` and `apply` judge it too. */
  ofFile: z.boolean().optional(),
  /**
   * The result may change during a run: it is checked again before each command, on the nodes that still get one, and the run pauses if it
   * does not hold.
   */
  recheck: z.boolean().default(false),
  /** For what rarely changes and is costly to read: checked again only before this action. If it is unknown then, the plan's result stands. */
  recheckBefore: name.optional(),
  source: z.string().optional(),
});

export const ruleSchema = ruleShape.refine((rule) => (rule.passes === undefined) !== (rule.agree === undefined), {
  error: "write either `passes` or `agree`",
});

/** Shown in a plan for each node; refuses nothing. */
export const noteSchema = z.strictObject({
  verbs: z.array(z.string()).min(1),
  on: selectorSchema,
  when: z.string().optional(),
  unless: z.string().optional(),
  /** From the first node that knows it, not from each: for statements about the whole cluster. */
  once: z.boolean().default(false),
  /** It says what a boot would start. A patch or a power-off leaves it out, because those check the boot and say what they do about it. */
  aboutBoot: z.boolean().optional(),
  /** CEL over the node's values, yielding a list of texts; each is prefixed with the node's name. Unknown ones are left out. */
  says: expression,
});

/** Judged before a node is stopped: whether it would start again, or what the stop would interrupt. Unknown is reported as not checked. */
export const checkSchema = ruleShape
  .pick({ when: true, unless: true, says: true, passesWhen: true, byHand: true, source: true })
  .extend({
    verbs: z.array(z.string()).min(1).default(["stop", "restart", "roll"]),
    on: selectorSchema.default("all"),
    /** `every`: the selected nodes answer for the whole cluster, so it is judged on them before the stop of any node. */
    about: z.enum(["acted", "every"]).optional(),
    /** CEL, as in a rule. False refuses the plan, and warns in a plain stop. */
    passes: expression,
    /** It is about work on a running node, not about the next start: the plan only warns. */
    interrupts: z.boolean().default(false),
    /** With `interrupts`: how long the stop waits for it to pass, before the run pauses. */
    waits: timeSchema.optional(),
  });

/** What a choice at a pause can cost the database. The risk's name is its code. */
export const riskSchema = z
  .strictObject({
    /** The choice is to skip one of these nodes. */
    skipping: selectorSchema.optional(),
    /** With `skipping`: the risk exists only while one of these nodes is still to be stopped or started. */
    before: selectorSchema.default("all"),
    /** With `skipping`: the run pauses before that command, until a person accepts the risk by its name. */
    confirm: z.boolean().default(false),
    /** The choice is to continue despite one of these rules, requirements or checks. */
    accepting: z.array(name).default([]),
    /** An action whose work goes on during a pause: every choice then runs this risk. */
    unfinished: name.optional(),
    /** A restart has a stop and a start. Every procedure that goes node by node counts as a roll. */
    during: z
      .array(z.enum(["stop", "start", "roll"]))
      .min(1)
      .default(["stop", "start", "roll"]),
    /** `{node}` is the node that the pause is about. */
    says: z.string().min(1),
    /** Further codes, where the text names several consequences. */
    codes: z.array(name).default([]),
  })
  .refine(({ skipping, accepting, unfinished }) => (skipping ?? unfinished) !== undefined || accepting.length > 0, {
    error: "write `skipping`, `accepting` or `unfinished`",
  });
