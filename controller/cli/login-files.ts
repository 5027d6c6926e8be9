/** Where `muster login` keeps who you are: controller, certificate and key, readable by you alone. */
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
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
}

export function loginFiles(env: Env): LoginFiles {
  const folder = join(env.XDG_CONFIG_HOME || join(env.HOME || homedir(), ".config"), "muster");
  return {
    controllers: join(folder, "controllers"),
    controller: join(folder, "controller"),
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
