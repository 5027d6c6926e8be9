/** Where `muster login` keeps who you are: controller, certificate and key, or a session, readable by you alone. */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { TCP_ENDPOINT } from "../../shared/config/endpoint.ts";
import type { TlsConfig } from "../../shared/config/parts.ts";
import { tryOr } from "../../shared/errors.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";

type Env = Readonly<Record<string, string | undefined>>;

export interface Login {
  /** HOST:PORT */
  readonly controller: string;
  readonly tls: TlsConfig;
}

export interface LoginFiles {
  /** The addresses of all controllers, one a line. */
  readonly controllers: string;
  readonly controller: string;
  readonly tls: TlsConfig;
  /** Of single sign-on. It leaves a certificate as it is, which works while the provider is down. */
  readonly session: string;
}

export function loginFiles(env: Env): LoginFiles {
  const folder = join(env.XDG_CONFIG_HOME || join(env.HOME || homedir(), ".config"), "muster");
  return {
    controllers: join(folder, "controllers"),
    controller: join(folder, "controller"),
    session: join(folder, "session.json"),
    tls: {
      ca: join(folder, "authority.pem"),
      cert: join(folder, "certificate.pem"),
      key: join(folder, "certificate.key"),
    },
  };
}

/** Null if this user has not logged in. */
export function readLogin(env: Env): Login | null {
  const { controller, tls } = loginFiles(env);
  if (!existsSync(controller)) return null;
  return { controller: readFileSync(controller, "utf8").trim(), tls };
}

export interface StoredSession {
  /** HOST:PORT */
  readonly controller: string;
  /** PEM of the fleet's authority. */
  readonly authority: string;
  /** Empty after a logout, which keeps the rest for the next login. */
  readonly token: string;
  readonly untilMs: number;
}

/** Null if this user has never used single sign-on. It may have ended. */
export function readSession(env: Env): StoredSession | null {
  const stored = tryOr(() => JSON.parse(readFileSync(loginFiles(env).session, "utf8")), null);
  return [stored?.controller, stored?.authority, stored?.token].every((one) => typeof one === "string") ? stored : null;
}

export function writeSession(env: Env, { controller, authority, token, untilMs }: StoredSession): void {
  const file = loginFiles(env).session;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  replaceFileSync(file, JSON.stringify({ controller, authority, token, untilMs }));
}

/** The authority of an earlier login at this controller, or at another one of its fleet. */
export function readKnownAuthority(env: Env, controller: string): string | undefined {
  const isOfFleet = (known: string): boolean => {
    const all = openAddressBook(env).read();
    return known === controller || (all.includes(known) && all.includes(controller));
  };
  const [session, login] = [readSession(env), readLogin(env)];
  if (session && isOfFleet(session.controller)) return session.authority;
  return login && isOfFleet(login.controller) ? tryOr(() => readFileSync(login.tls.ca, "utf8"), undefined) : undefined;
}

/** The controllers that a login has heard of. */
export interface AddressBook {
  read(): string[];
  write(addresses: readonly string[]): void;
}

/** A home folder that cannot be written must not fail a command. */
export function openAddressBook(env: Env): AddressBook {
  const file = loginFiles(env).controllers;
  const read = (): string[] =>
    tryOr(() => readFileSync(file, "utf8").split("\n"), []).filter((line) => TCP_ENDPOINT.test(line));
  return {
    read,
    write: (addresses) => {
      if (addresses.join() !== read().join())
        tryOr(() => replaceFileSync(file, `${addresses.join("\n")}\n`), undefined);
    },
  };
}
