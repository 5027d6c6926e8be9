/**
 * The preset `access`, which words the instructions for logins and TLS in `discovery.asks`, and the command templates of any ask.
 * Like the presets in presets.ts, it may not change once it is released. Pure.
 */
import type { FailureCode } from "../../state/failure-code.ts";
import { variableOf } from "../conditions/probe-variable.ts";

/** CEL as it is written: a text, or its parts. */
type Expression = string | Readonly<Record<string, unknown>>;
/** A list holds the lines of a template. */
type Command = Expression | string[];

export const NEEDS = ["tls", "tls-name", "login", "password"] as const;
type Need = (typeof NEEDS)[number];

export interface WrittenAsk {
  readonly for?: Need;
  readonly probe?: string;
  readonly when?: Expression;
  readonly says?: string;
  readonly file?: Expression;
  readonly given?: Readonly<Record<string, Expression>>;
  readonly once?: Command;
  readonly each?: Command;
  readonly pins?: Readonly<Record<string, Expression>>;
}

const INSTRUCTIONS: Readonly<Record<Need, { readonly codes: readonly FailureCode[]; readonly says: string }>> = {
  tls: {
    codes: ["tls-required", "tls-ca", "tls-name", "tls-client", "connection-closed"],
    says: "the server appears to require TLS settings that the agent lacks",
  },
  "tls-name": { codes: ["tls-name"], says: "the server's certificate lacks the address at which the agent reaches it" },
  login: {
    codes: ["login-required", "login-refused", "access-denied", "secret-missing"],
    says: "the agent needs a login",
  },
  password: {
    codes: ["login-required", "login-refused", "secret-missing"],
    says: "the agent needs the password of an existing login",
  },
};

const NAME_TLS_FILES =
  "Name the CA of its certificate in tlsCa; add tlsServerName if the certificate lacks the server's address, and tlsCert and tlsKey if the server requires a client certificate";
const CHECK_TLS_FILES =
  "Check the files to pin: the server's own certificate serves as tlsCert only if it is valid for clients too";
const WRITE_PASSWORD = "(umask 077; echo 'PASSWORD' >{file})";
const CREATE_PASSWORD = "(umask 077; set -C; echo 'PASSWORD' >{passwordFile})";
const PROMPT_FOR_PASSWORD = `(umask 077; read -rsp 'Password: ' typed; printf '%s\\n' "$typed" >{file})`;

/** Returns an ask of the first format. */
export function expandAsk(written: WrittenAsk, product: string): object {
  // An installation keeps its definitions as JSON, which has no undefined.
  return Object.fromEntries(Object.entries(buildAsk(written, product)).filter(([, value]) => value !== undefined));
}

function buildAsk(written: WrittenAsk, product: string): object {
  const { for: need, probe, file, given, ...own } = written;
  const values = { ...(need && { file: file ?? "option.passwordFile" }), ...given };
  const compile = (command: Command | undefined): Expression | undefined =>
    Array.isArray(command) ? compileTemplate(command.join("\n"), values) : command;
  const ask = { ...own, once: compile(own.once), each: compile(own.each) };
  if (need === undefined) return ask;
  const { codes, says } = INSTRUCTIONS[need];
  const needed = probe && `${readCode(probe)} in ${JSON.stringify(codes)}`;
  const { advice, ...supplied } = SUPPLY[need]({ ...written, each: ask.each }, product);
  return {
    ...ask,
    when: needed ? { let: { needed }, is: own.when ?? "@needed" } : own.when,
    says: [says, own.says, advice].filter(Boolean).join(". "),
    each: supplied.each ?? ask.each,
    pins: { ...(file !== undefined && { passwordFile: file }), ...supplied.pins, ...own.pins },
  };
}

type CompiledAsk = Omit<WrittenAsk, "each"> & { readonly each: Expression | undefined };

interface Supplied {
  readonly advice?: string;
  readonly each?: Expression;
  readonly pins?: Readonly<Record<string, Expression>>;
}

const SUPPLY: Readonly<Record<Need, (ask: CompiledAsk, product: string) => Supplied>> = {
  tls: ({ pins }, product) => ({
    advice: pins?.tlsCert === undefined ? NAME_TLS_FILES : CHECK_TLS_FILES,
    pins: { tlsCa: `option.tlsCa == "" ? "/etc/muster/${product}-ca.pem" : option.tlsCa` },
  }),
  "tls-name": () => ({}),
  login: storeNewPassword,
  password: ({ each, file = "option.passwordFile" }) =>
    each ? {} : { advice: "The command asks for the password", each: compileTemplate(PROMPT_FOR_PASSWORD, { file }) },
};

/** The product's own command comes last: if it prompts for a password, it would read the next pasted line. */
function storeNewPassword({ file, probe, each = '""' }: CompiledAsk): Supplied {
  const beforeOwn = (store: string, parts: object): Expression => ({
    let: { ownCommand: each, ...parts },
    is: `[${store}, @ownCommand].filter(line, line != "").join("\\n")`,
  });
  if (file !== undefined) return { each: beforeOwn("@store", { store: compileTemplate(WRITE_PASSWORD, { file }) }) };
  if (probe === undefined) return {};
  return {
    advice: "Where the password file exists, use its password",
    each: beforeOwn(`${readCode(probe)} == "secret-missing" ? @store : ""`, {
      store: compileTemplate(CREATE_PASSWORD, {}),
    }),
  };
}

const readCode = (probe: string): string => `failureCode.${variableOf(probe)}`;

/** `{name}` is one of `values`, or else an option. An `@` in the text is the program's own, as in `@@version`. */
function compileTemplate(template: string, values: Readonly<Record<string, Expression>>): Expression {
  // The captured names are at the odd positions.
  const parts = template.split(/(?<!\$)\{([a-z][A-Za-z0-9]*)\}/).map((part, i) => {
    if (i % 2 === 0) return JSON.stringify(part).replaceAll("@", "\\u0040");
    return `shellWords(${Object.hasOwn(values, part) ? "@" : "option."}${part})`;
  });
  return { let: values, is: `[${parts.join(", ")}].join("")` };
}
