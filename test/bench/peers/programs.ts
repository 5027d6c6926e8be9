import { delimiter, join } from "node:path";
import { isProgram } from "../../support/is-program.ts";

/** The Debian package of each. */
const PACKAGES: Readonly<Record<string, string>> = {
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  sshd: "openssh-server",
  pdsh: "pdsh",
  "ansible-playbook": "ansible-core",
};
export const SSH = ["ssh", "ssh-keygen", "sshd"] as const;

/** Its absolute path; null if this machine has none. */
export function findProgram(name: string): string | null {
  // Servers are outside the path of most people.
  const folders = [...(process.env.PATH ?? "").split(delimiter).filter(Boolean), "/usr/sbin"];
  return folders.map((folder) => join(folder, name)).find(isProgram) ?? null;
}

export interface Missing {
  readonly programs: readonly string[];
  readonly packages: readonly string[];
}

/** Null if all are here. */
export function missingOf(programs: readonly string[]): Missing | null {
  const missing = programs.filter((name) => findProgram(name) === null);
  if (missing.length === 0) return null;
  const packages = [...new Set(missing.map((name) => PACKAGES[name] ?? name))];
  return { programs: missing, packages };
}

export const installLine = (packages: readonly string[]): string =>
  `sudo apt-get install --no-install-recommends ${[...new Set(packages)].join(" ")}`;
