/** What a cluster file, or a single run, can set. */
import { z } from "zod";
import { readDuration } from "../../duration-text.ts";
import { expression, name, valueName } from "./parts.ts";

const anyOption = {
  why: z.string(),
  /** Can be set for one run (`--set NAME=VALUE`, or the flag of that name); the cluster file's value stays. */
  perRun: z.boolean().optional(),
  /**
   * For users, secrets and what runs as root: a cluster file cannot choose the value. Each host uses the default, or what its agent.yaml
   * pins, and refuses any other.
   */
  decidedBy: z.literal("host").optional(),
  /** It may differ from node to node although it is not found: plans and conditions see what each host pins. */
  perNode: z.boolean().optional(),
  /** CEL over `found`, the node's servers: its value on a host, unless the cluster file or a pin states one. */
  found: expression.optional(),
};
export const optionSchema = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("path"),
    default: z.string().regex(/^(\/|$)/, 'write an absolute path, or "" for not set'),
    ...anyOption,
  }),
  z.strictObject({ type: z.literal("user"), default: z.string(), ...anyOption }),
  z.strictObject({ type: z.literal("port"), default: z.int().min(1).max(65535), ...anyOption }),
  /** Where one of the node's servers listens on the port that the option `port` names. `server`, `on`: which one must, or on which roles, if not all do. */
  z.strictObject({
    type: z.literal("address"),
    default: z.string().default("127.0.0.1"),
    port: valueName,
    server: valueName.optional(),
    on: z.array(name).min(1).optional(),
    why: anyOption.why,
    perRun: z.literal(false).optional(),
    decidedBy: z.literal("host").default("host"),
    perNode: z.never().optional(),
    found: z.never().optional(),
  }),
  z.strictObject({ type: z.literal("number"), default: z.number(), min: z.number().default(0), ...anyOption }),
  z.strictObject({ type: z.literal("flag"), default: z.boolean(), ...anyOption }),
  z.strictObject({
    type: z.literal("duration"),
    default: z.string().overwrite((text) => readDuration(text)?.notation ?? text),
    ...anyOption,
  }),
  z.strictObject({ type: z.literal("text"), default: z.string(), pattern: z.string(), ...anyOption }),
  z.strictObject({ type: z.literal("choice"), default: z.string(), of: z.array(z.string()).min(2), ...anyOption }),
  z.strictObject({ type: z.literal("names"), default: z.array(z.string()), ...anyOption }),
  z.strictObject({
    type: z.literal("names-by-role"),
    default: z.record(z.string(), z.array(z.string())),
    ...anyOption,
  }),
]);
