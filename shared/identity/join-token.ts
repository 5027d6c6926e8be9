/**
 * What an admin hands to whoever joins: `muster1.HASH.SECRET`. The hash names the fleet's authority, so that the secret is sent to nobody
 * else; the secret is good once.
 */
import { createHash, randomBytes, type X509Certificate } from "node:crypto";
import { createInterface } from "node:readline/promises";
import { MusterError } from "../errors.ts";

interface JoinToken {
  /** Of the authority's public key. */
  readonly authority: string;
  readonly secret: string;
}

const VERSION = "muster1";
/** 128 bits each: nobody finds a second key with this hash, and nobody guesses the secret. Short enough to read out. */
const BYTES = 16;
const FORMAT = /(?:^|\s)muster1\.([A-Za-z0-9_-]{22})\.([A-Za-z0-9_-]{22})(?:\s|$)/;

export const newSecret = (): string => randomBytes(BYTES).toString("base64url");

export const tokenText = ({ authority, secret }: JoinToken): string => `${VERSION}.${authority}.${secret}`;

const hasToken = (text: string): boolean => FORMAT.test(text);

/** Also finds it among other words. Throws MusterError("bad-input"), which never repeats the text: it may contain the secret. */
export function parseToken(text: string): JoinToken {
  const [, authority, secret] = FORMAT.exec(text) ?? [];
  if (authority === undefined || secret === undefined)
    throw new MusterError("bad-input", `this is not a whole token: it begins with ${VERSION}. and has 53 characters`);
  return { authority, secret };
}

export function authorityHash(authority: X509Certificate): string {
  const key = authority.publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(key).digest().subarray(0, BYTES).toString("base64url");
}

// Reads a token that is typed or comes from stdin: arguments can be read by every user of the host.

/** `from`: the command that printed it. All that it printed may come through a pipe. */
export async function readToken(from: string): Promise<string> {
  const question = `Token (from \`${from}\`): `;
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: process.stdin.isTTY });
  try {
    if (process.stdin.isTTY) return await lines.question(question);
    console.error(question);
    for await (const line of lines) if (hasToken(line)) return line;
    return "";
  } finally {
    lines.close();
  }
}
