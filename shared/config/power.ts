/** The part of controller.yaml that says how hosts are switched on. Secrets are in files of their own. */
import { z } from "zod";
import { durationSchema } from "../definition/duration.ts";

/** Fence agents take the last of these as their action. */
const ACTION_KEYS = ["action", "option", "operation"];
const SECRET_KEY = /(?:passwd|password|secret|token|secret_key|api_?key|community)$/i;

const key = z.string().regex(/^[a-zA-Z][\w-]{0,63}$/, "write the option's name as `fence_AGENT -o metadata` lists it");
const line = z.string().regex(/^\P{Cc}{0,1000}$/u, "write one line of at most 1000 characters");
const file = z.string().startsWith("/", "write the whole path of a file");
const durationUpTo = (minutes: number) =>
  durationSchema.refine((ms) => ms > 0 && ms <= minutes * 60_000, `write a duration above 0, up to ${minutes}m`);

const deviceSchema = z
  .strictObject({
    /** The fence agent, e.g. /usr/sbin/fence_ipmilan. */
    agent: file,
    /** Written to its standard input as NAME=VALUE. */
    options: z.record(key, z.union([line, z.int(), z.boolean()])).default({}),
    /** Options whose value is the content of a file. */
    secretFiles: z.record(key, file).default({}),
    /** For one call. */
    within: durationUpTo(10).prefault("1m"),
  })
  .superRefine((device, context) => {
    for (const group of ["options", "secretFiles"] as const)
      for (const name of Object.keys(device[group])) {
        const reject = (message: string) => context.addIssue({ code: "custom", path: [group, name], message });
        if (ACTION_KEYS.includes(name.toLowerCase())) reject("remove it: Muster sets the action");
        if (group === "options" && SECRET_KEY.test(name)) reject("put it into a file, and name that under secretFiles");
      }
  });

export const powerSchema = z.strictObject({
  /** By host. */
  devices: z.record(z.string(), deviceSchema).default({}),
  /** The least time between two hosts being switched on. */
  stagger: durationUpTo(10).prefault("5s"),
  /** From the power-on until the host's agent answers. */
  bootWithin: durationUpTo(240).prefault("15m"),
  /** Hosts that Muster depends on, besides those on which it finds a controller or NATS. */
  last: z.array(z.string()).default([]),
});

export type PowerConfig = z.infer<typeof powerSchema>;
