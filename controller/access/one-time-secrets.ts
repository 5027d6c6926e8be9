/**
 * Secrets that work once and only for a while, each with what it stands for: one file each, named after the hash of its secret, so that a process
 * without the controller can write one, and so that two callers can never use the same.
 */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { z } from "zod";
import { tryOr } from "../../shared/errors.ts";
import { newSecret } from "../../shared/identity/join-token.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";

export interface OneTimeSecretsOptions<Value> {
  readonly folder: string;
  readonly schema: z.ZodType<Value>;
  readonly goodForMs: number;
  /** How many there may be at once. */
  readonly max: number;
  /** The error that is thrown, with the reason. */
  readonly refused: (why: string) => Error;
}

interface Limited {
  /** Milliseconds since 1970 by this host's clock, which also made it. */
  readonly untilMs: number;
}

export class OneTimeSecrets<Value extends Limited> {
  readonly #options: OneTimeSecretsOptions<Value>;

  constructor(options: OneTimeSecretsOptions<Value>) {
    this.#options = options;
    mkdirSync(options.folder, { recursive: true, mode: 0o700 });
  }

  /** Returns the secret, which is written nowhere. */
  create(about: (untilMs: number) => Value, nowMs: number): { readonly secret: string; readonly untilMs: number } {
    this.#sweep(nowMs);
    const secret = newSecret();
    const untilMs = nowMs + this.#options.goodForMs;
    this.write(secret, about(untilMs));
    return { secret, untilMs };
  }

  /** Throws unless the secret is valid now. */
  protected read(secret: string, nowMs: number): Value {
    const { schema, goodForMs, refused } = this.#options;
    if (!this.has(secret)) throw refused("is unknown or was used already");
    const value = schema.parse(JSON.parse(readFileSync(this.#path(secret), "utf8")));
    if (value.untilMs < nowMs || value.untilMs > nowMs + goodForMs) throw refused("is too old");
    return value;
  }

  protected write(secret: string, value: Value): void {
    replaceFileSync(this.#path(secret), JSON.stringify(value));
  }

  has = (secret: string): boolean => existsSync(this.#path(secret));

  /** Uses it up, unless `check` throws. */
  redeem(secret: string, nowMs: number, check: (value: Value) => void = () => {}): Value {
    const { refused } = this.#options;
    const [path, value] = [this.#path(secret), this.read(secret, nowMs)];
    check(value);
    const used = `${path}.used`;
    try {
      // Only one of several callers can rename it.
      renameSync(path, used);
    } catch {
      throw refused("was used already");
    }
    rmSync(used, { force: true });
    return value;
  }

  /** Those that still work. `hash` names one and does not reveal its secret. */
  list(nowMs: number): (Value & { readonly hash: string })[] {
    return this.readAll().filter(({ untilMs }) => untilMs >= nowMs);
  }

  /** Expired ones too, since a clock may be set back. */
  readAll(): (Value & { readonly hash: string })[] {
    const { folder, schema } = this.#options;
    const names = readdirSync(folder).filter((name) => name.endsWith(".json"));
    const read = (name: string) => schema.parse(JSON.parse(readFileSync(join(folder, name), "utf8")));
    // One that was just used, or is damaged, works for nobody.
    return names.flatMap((name) => tryOr(() => [{ ...read(name), hash: basename(name, ".json") }], []));
  }

  withdraw(hash: string): void {
    const file = join(this.#options.folder, `${hash}.json`);
    // Emptied durably first: a power loss may undo the deletion.
    writeFileSync(file, "", { flush: true });
    rmSync(file);
  }

  #path(secret: string): string {
    return join(this.#options.folder, `${createHash("sha256").update(secret).digest("hex")}.json`);
  }

  #sweep(nowMs: number): void {
    const { folder, goodForMs, max, refused } = this.#options;
    const files = readdirSync(folder).map((name) => join(folder, name));
    const old = files.filter((file) => {
      const stat = statSync(file, { throwIfNoEntry: false });
      return stat === undefined || Math.abs(nowMs - stat.mtimeMs) > goodForMs;
    });
    for (const file of old) rmSync(file, { force: true });
    if (files.length - old.length >= max)
      throw refused(`is not made: ${max} are open already, wait until the first are too old`);
  }
}
