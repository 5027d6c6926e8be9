/** Flags that every command accepts, and their environment variables. */
import { type Command, Option } from "commander";
import { ENDPOINT } from "../../../shared/config/endpoint.ts";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { type AddressBook, openAddressBook, readLogin } from "../login-files.ts";
import { UsageError } from "./exit-codes.ts";

type Output = "table" | "json" | "runbook" | "markdown" | "wide";

export interface Settings {
  /** HOST:PORT of the controller. */
  readonly controller: string;
  readonly output: Output;
  readonly tls: TlsConfig | undefined;
  /** Only with a login, and if no controller was named. */
  readonly book?: AddressBook | undefined;
  readonly isNamed?: boolean;
}

/** Where root on the controller's host is always let in. */
const DEFAULT_CONTROLLER = "unix:/run/muster/controller/api.sock";

type Env = Readonly<Record<string, string | undefined>>;
interface Flags {
  readonly controller?: string;
  readonly output: Output;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Output formats of a single command. */
const FORMS_OF_ONE: Readonly<Partial<Record<Output, string>>> = { runbook: "plan", markdown: "log" };
const FORMS: readonly Output[] = ["table", "json", "runbook", "markdown", "wide"];

/** `command`: lists the formats of that command. Without it, lists all. */
export const outputOption = (command?: string): Option =>
  new Option("-o, --output <form>", "output format")
    .choices(FORMS.filter((form) => command === undefined || (FORMS_OF_ONE[form] ?? command) === command))
    .default("table");

export function addGlobalOptions(program: Command): Command {
  return program
    .addOption(outputOption())
    .option(
      "--controller <host:port>",
      "the controller; else MUSTER_CONTROLLER, else where you logged in, else this host's own",
    )
    .option("--ca <file>", "PEM file of the TLS certificate authority; else MUSTER_CA")
    .option("--cert <file>", "PEM file of your certificate; else MUSTER_CERT")
    .option("--key <file>", "PEM file of your key; else MUSTER_KEY")
    .option("--no-color", "no colours; also NO_COLOR");
}

/** Throws UsageError. */
export function readSettings(flags: Flags, env: Env, verb: string): Settings {
  const only = FORMS_OF_ONE[flags.output];
  if (only !== undefined && verb !== only)
    throw new UsageError(`-o ${flags.output} is a form of \`muster ${only}\` only`, "use -o table or -o json");
  const login = readLogin(env);
  const controller = flags.controller ?? (env.MUSTER_CONTROLLER || login?.controller || DEFAULT_CONTROLLER);
  if (!ENDPOINT.test(controller))
    throw new UsageError(
      `"${controller}" is not a controller address`,
      "write HOST:PORT, e.g. --controller db-admin:7410",
    );
  const isNamed = Boolean(flags.controller ?? env.MUSTER_CONTROLLER);
  const book = login && !isNamed ? openAddressBook(env) : undefined;
  return { isNamed, book, controller, output: flags.output, tls: tlsOf(flags, env) ?? login?.tls };
}

function tlsOf(flags: Flags, env: Env): TlsConfig | undefined {
  const files = {
    ca: flags.ca ?? (env.MUSTER_CA || undefined),
    cert: flags.cert ?? (env.MUSTER_CERT || undefined),
    key: flags.key ?? (env.MUSTER_KEY || undefined),
  };
  const { ca, cert, key } = files;
  if (ca && cert && key) return { ca, cert, key };
  if (!ca && !cert && !key) return undefined;
  const missing = (["ca", "cert", "key"] as const).filter((name) => !files[name]);
  throw new UsageError(
    `TLS needs three files, and ${missing.join(" and ")} ${missing.length > 1 ? "are" : "is"} missing`,
    `add ${missing.map((name) => `--${name} FILE`).join(" ")}`,
  );
}
