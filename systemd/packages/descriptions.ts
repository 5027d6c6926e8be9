/** What package managers are told about each package. */
import type { PackageName } from "./contents.ts";

export interface Description {
  /** At most 60 characters. */
  readonly summary: string;
  readonly text: string;
  readonly licence: string;
  /** Other packages of Muster, in exactly the same version. */
  readonly muster: readonly PackageName[];
  /** Of the distribution, as Debian's and as the rpm distributions' packages. */
  readonly debian: readonly string[];
  readonly rpm: readonly string[];
}

const ABOUT = "Muster stops and starts clustered databases in the order that their vendors prescribe.";

export const DESCRIPTIONS: Readonly<Record<PackageName, Description>> = {
  "muster-runtime": {
    summary: "Muster's own Node.js and its product definitions",
    text: `${ABOUT} This package holds what its programs share, so that nothing is fetched on a host.`,
    licence: "Apache-2.0 AND MIT",
    muster: [],
    // What its Node is linked against: glibc 2.28 is in EL 8, Debian 10 and Ubuntu 20.04.
    debian: ["libc6 (>= 2.28)", "libgcc-s1 | libgcc1", "libstdc++6 (>= 7)", "systemd (>= 239)"],
    rpm: [
      "libc.so.6(GLIBC_2.28)(64bit)",
      "libgcc_s.so.1(GCC_3.4)(64bit)",
      "libstdc++.so.6(CXXABI_1.3.11)(64bit)",
      "systemd >= 239",
    ],
  },
  muster: {
    summary: "stops and starts clustered databases in their vendors' order",
    text: `${ABOUT} This package holds the command that people type, and simulators to practise on.`,
    licence: "Apache-2.0 AND BSD-3-Clause AND ISC AND MIT",
    muster: ["muster-runtime"],
    debian: [],
    rpm: [],
  },
  "muster-agent": {
    summary: "Muster's agent for database hosts",
    text: `${ABOUT} This package holds the agent, which runs the controller's commands on a host and reports what it sees there.`,
    licence: "Apache-2.0 AND BSD-3-Clause AND ISC AND MIT",
    muster: ["muster-runtime"],
    // The agent reaches systemd over the system bus, which Debian's systemd only recommends. Its other tools are essential in Debian.
    debian: ["dbus | dbus-system-bus"],
    rpm: ["(dbus or dbus-1)", "coreutils", "findutils", "grep", "sed", "util-linux"],
  },
  "muster-controller": {
    summary: "Muster's controller, which plans and drives each stop and start",
    text: `${ABOUT} This package holds the controller and the services that it needs on its host.`,
    licence: "Apache-2.0",
    muster: ["muster-runtime", "muster"],
    debian: [],
    rpm: [],
  },
};

/** `text` in lines of at most 79 characters. */
export function wrapped(text: string): string[] {
  return text.match(/.{1,78}(?:\s|$)/g)?.map((line) => line.trimEnd()) ?? [];
}
