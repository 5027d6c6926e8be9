/**
 * How `env` and `secrets` reach a command, the same for agents, capture scripts and runbooks (pure). Only the name of a secret's file is
 * ever part of an argv or a unit: a constant shell script reads it, as the last step before the user is switched.
 */
import { expandFields } from "./template.ts";

type Argv = readonly [string, ...string[]];
type Variables = Readonly<Record<string, string>>;

export interface CommandEnvironment {
  readonly env?: Variables | undefined;
  /** The file of each variable. */
  readonly secrets?: Variables | undefined;
}

/** Has only the keys of which at least one variable is set. */
export function expandEnvironment(
  command: CommandEnvironment,
  expand: (template: string) => string,
): CommandEnvironment {
  const env = expandFields(command.env, expand);
  const secrets = expandFields(command.secrets, expand);
  return { ...(Object.keys(env).length > 0 ? { env } : {}), ...(Object.keys(secrets).length > 0 ? { secrets } : {}) };
}

/** Goes inside the switch of the user, so that the variables act on nothing that runs as root. */
export function addVariables(argv: Argv, { env }: CommandEnvironment): Argv {
  if (env === undefined) return argv;
  return ["/usr/bin/env", ...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...argv];
}

/** Goes around the switch of the user, who need not be able to read the files. */
export function addSecrets(argv: Argv, { secrets }: CommandEnvironment): Argv {
  if (secrets === undefined) return argv;
  return ["/bin/sh", "-c", EXPORT_SECRETS, "muster", ...Object.entries(secrets).flat(), "--", ...argv];
}

/** `export` is a builtin, so it has no argv. */
const EXPORT_SECRETS = String.raw`while [ "$1" != -- ]; do s=$(/usr/bin/tr -d '\r' <"$2") || exit 126; export "$1=$s"; shift 2; done; shift; exec "$@"`;
