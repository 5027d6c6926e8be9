/** Keeps the result of a validator that passed, for as long as its inputs are proved to be the same. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import type { InspectedHost, Validator, ValidatorInputs } from "../../shared/inspection/inspection.ts";
import { LIMITS } from "../../shared/limits.ts";
import { completeInputs, describeInputs, type InputPaths, isUnchangedSince } from "./validator-inputs.ts";

/** Long enough for a plan and its roll. It limits the harm of an input that a validator fails to state. */
export const KEPT_FOR_MS = 60 * 60_000;

interface Pass<Result> {
  readonly result: Result;
  readonly paths: InputPaths;
  readonly fingerprint: string;
}

type Host = Pick<InspectedHost, "run" | "user">;

/** The oldest comes first. A pass is kept as JSON, which is compact and gives each caller its own copy. */
const passes = new Map<string, { readonly json: string; readonly expiry: NodeJS.Timeout }>();

const hash = (text: string): string => createHash("sha256").update(text).digest("base64");
const readMounts = (): string => readFileSync("/proc/self/mountinfo", "utf8");

/** Whatever goes wrong with the proof only means that the validator runs. */
export async function validate<Result>(host: Host, validator: Validator<Result>): Promise<Result> {
  const key = hash(JSON.stringify([hostname(), host.user, validator.command, validator.question]));
  const kept = JSON.parse(passes.get(key)?.json ?? "null") as Pass<Result> | null;
  if (kept && kept.fingerprint === (await describeInputs(host, kept.paths).then(hash, () => null))) return kept.result;
  forget(key);
  const began: Beginning = { steadyMs: performance.now(), wallMs: Date.now(), mounts: readMounts() };
  const result = await validator.run();
  const inputs = await validator.listInputs(result).catch(() => null);
  const proof = inputs && (await takeProof(host, validator.command, inputs, began).catch(() => null));
  if (proof) keep(key, JSON.stringify({ result, ...proof }));
  return result;
}

interface Beginning {
  readonly wallMs: number;
  readonly steadyMs: number;
  readonly mounts: string;
}

/** The inputs are known only afterwards. Their fingerprint shows what the validator read if none has changed since it began. */
async function takeProof(
  host: Host,
  command: Validator<unknown>["command"],
  inputs: ValidatorInputs,
  began: Beginning,
): Promise<Omit<Pass<unknown>, "result"> | null> {
  const paths = await completeInputs(host, command, inputs);
  const fingerprint = hash(await describeInputs(host, paths));
  // The clock may have been set back meanwhile.
  const sinceMs = Math.min(began.wallMs, began.steadyMs + readClockOffset());
  const isSame = await isUnchangedSince(host, paths, sinceMs, listChangedMounts(began.mounts, readMounts()));
  return isSame ? { paths, fingerprint } : null;
}

/** The mount points of the lines that only one of the two tables has. */
function listChangedMounts(before: string, after: string): string[] {
  const changed = new Set(before.split("\n")).symmetricDifference(new Set(after.split("\n")));
  const decode = (_: string, octal: string): string => String.fromCharCode(Number.parseInt(octal, 8));
  return [...changed].map((line) => (line.split(" ")[4] ?? "/").replaceAll(/\\([0-7]{3})/g, decode));
}

/** How far the wall clock is ahead of the steady one. Waiting for a CPU between the two lowers a reading, so the highest of three counts. */
const readClockOffset = (): number => Math.max(...[1, 2, 3].map(() => Date.now() - performance.now()));

function keep(key: string, json: string): void {
  forget(key);
  if (json.length > LIMITS.passCharacters) return;
  const [oldest = ""] = passes.keys();
  if (passes.size >= LIMITS.keptPasses) forget(oldest);
  passes.set(key, { json, expiry: scheduleExpiry(key) });
}

const scheduleExpiry = (key: string): NodeJS.Timeout => setTimeout(forget, KEPT_FOR_MS, key).unref();

function forget(key: string): void {
  clearTimeout(passes.get(key)?.expiry);
  passes.delete(key);
}
