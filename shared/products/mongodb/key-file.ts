/** The key file, with which the members of a set log in to each other. No key leaves the host. */

import { pbkdf2 } from "node:crypto";
import { join } from "node:path";
import { promisify } from "node:util";
import type { InspectedHost } from "../../inspection/inspection.ts";
import type { Result } from "../../results/result.ts";
import type { Configuration } from "./configuration.ts";
import { parseKeyFile } from "./parse-texts.ts";
import type { logins } from "./results.ts";

const KEY_LENGTH = { least: 6, most: 1024 };
/** Even a short fingerprint would help to guess a shorter key. */
const COMPARED_FROM_LENGTH = 16;
const FINGERPRINT_BYTES = 2;
/** Ten times what it costs to try a guess against a recorded SCRAM-SHA-256 login. Unlike scrypt, PBKDF2 needs no memory. */
const FINGERPRINT_ROUNDS = 150_000;
/** A rotation needs the old key and the new one. */
const MAX_COMPARED_KEYS = 2;

export async function findKeyFault(host: InspectedHost, { get, listPaths }: Configuration): Promise<string | null> {
  const [file] = listPaths("security.keyFile");
  if (file === undefined) return null;
  const [entry, text] = await Promise.all([host.stat(file), host.readFile(file)]);
  if (entry === null || text === null) return `its key file is missing: ${file}`;
  // Percona's server can be told to accept more.
  if ((entry.mode & 0o077) !== 0 && get("security.relaxPermChecks") !== "true")
    return `permissions on ${file} are too open: ${entry.mode.toString(8).padStart(3, "0")}`;
  for (const key of parseKeyFile(file, text)) {
    if (key.length < KEY_LENGTH.least) return `the key in ${file} is shorter than ${KEY_LENGTH.least} characters`;
    if (key.length > KEY_LENGTH.most) return `the key in ${file} is longer than ${KEY_LENGTH.most} characters`;
    if (/[^A-Za-z0-9+/=]/.test(key)) return `the key in ${file} has a character that is not Base64`;
  }
  return null;
}

type MemberLogins = Result<typeof logins>;

export async function describeLogins(
  host: InspectedHost,
  configuration: Configuration,
  setName: string,
): Promise<MemberLogins> {
  const { get, listPaths, dbPath } = configuration;
  const mode = get("security.clusterAuthMode") || "keyFile";
  const [file] = mode === "x509" ? [] : listPaths("security.keyFile");
  const accepted: string[] = mode === "keyFile" ? [] : ["x509"];
  if (get("security.transitionToAuth") === "true" || (mode === "keyFile" && file === undefined)) accepted.push("none");
  if (file === undefined) return { accepted, isNewer: false };
  // mongod writes its pid into the lock file when it starts.
  const [text, entry, lock] = await Promise.all([
    host.readFile(file),
    host.stat(file),
    host.stat(join(dbPath, "mongod.lock")),
  ]);
  if (text === null || entry === null) throw new Error(`its key file is missing: ${file}`);
  const keys = parseKeyFile(file, text);
  if (keys.some((key) => key.length < COMPARED_FROM_LENGTH))
    throw new Error(`a key of fewer than ${COMPARED_FROM_LENGTH} characters is not compared between hosts`);
  if (keys.length > MAX_COMPARED_KEYS) throw new Error(`more than ${MAX_COMPARED_KEYS} keys are not compared`);
  if (setName === "") throw new Error("keys are not compared without the name of the set");
  const fingerprints = await Promise.all(keys.map((key) => deriveFingerprint(key, setName)));
  return { accepted: [...accepted, ...fingerprints], isNewer: entry.modifiedMs > (lock?.modifiedMs ?? 0) };
}

async function deriveFingerprint(key: string, setName: string): Promise<string> {
  const salt = `muster shares-key ${setName}`;
  return (await promisify(pbkdf2)(key, salt, FINGERPRINT_ROUNDS, FINGERPRINT_BYTES, "sha256")).toString("hex");
}
