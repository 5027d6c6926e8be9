/** Finds what may restart a unit of this host without Muster: needrestart, unattended-upgrades and dnf-automatic. Changes nothing. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { execaSync } from "execa";

export interface AutomaticRestart {
  readonly by: "needrestart" | "unattended-upgrades" | "dnf-automatic";
  readonly unit: string;
  /** The setting that allows it. */
  readonly why: string;
}

export interface HostReader {
  /** Empty if it is missing. Of a folder: its files named `*.conf`, in the order of their names. */
  readonly read: (path: string) => string;
  /** Empty if the program is missing or fails. */
  readonly run: (program: string, ...args: string[]) => string;
}

/** Since this program began. On a busy host the other facts must still arrive in time. */
const DONE_BY_MS = 3_000;

export const THIS_HOST: HostReader = {
  read: (path) => {
    if (!existsSync(path)) return "";
    const files = path.endsWith("/") ? readdirSync(path).filter((name) => name.endsWith(".conf")) : [""];
    return files
      .sort()
      .map((name) => readFileSync(join(path, name), "utf8"))
      .join("\n");
  },
  run: (program, ...args) => {
    const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
    const timeout = Math.max(1, Math.round(DONE_BY_MS - performance.now()));
    const { failed, timedOut, stdout } = execaSync(program, args, { env, timeout, reject: false });
    if (timedOut) throw new Error(`${program} did not answer in time`);
    return failed ? "" : stdout.trim();
  },
};

/** Units that this host does not have are left out. Throws if something cannot be read. */
export function findAutomaticRestarts(units: readonly string[], host: HostReader): AutomaticRestart[] {
  const checks = [
    ["needrestart", evaluateNeedrestart(host)],
    ["unattended-upgrades", evaluateUnattendedUpgrades(host)],
    ["dnf-automatic", evaluateDnfAutomatic(host)],
  ] as const;
  if (checks.every(([, check]) => check === null)) return [];
  return units.flatMap((name) => {
    const shown = host.run("systemctl", "show", "--property=Id,FragmentPath", "--", name);
    const [unit, file] = ["Id", "FragmentPath"].map((key) => new RegExp(`^${key}=(.+)`, "m").exec(shown)?.[1]);
    if (!unit || !file) return [];
    return checks.flatMap(([by, check]) => {
      const why = check?.(unit, file);
      return why ? [{ by, unit, why }] : [];
    });
  });
}

/** Null if the tool is off. Otherwise says why it may restart a unit, or returns null. */
type RestartCheck = ((unit: string, unitFile: string) => string | null) | null;

/** Its configuration is Perl, and is never executed here: only the usual forms are understood. */
function evaluateNeedrestart({ read }: HostReader): RestartCheck {
  const hook = read("/etc/apt/apt.conf.d/99needrestart").replaceAll(/^\s*(#|\/\/).*/gm, "");
  if (!hook.includes("apt-pinvoke") || read("/usr/lib/needrestart/apt-pinvoke") === "") return null;
  const perl = `${read("/etc/needrestart/needrestart.conf")}\n${read("/etc/needrestart/conf.d/")}`.replaceAll(
    /^\s*#.*/gm,
    "",
  );
  const set = [...perl.matchAll(/\$nrconf\{['"]?restart['"]?\}\s*=\s*['"](\w)['"]/g)].at(-1)?.[1];
  // Ubuntu's hook restarts without asking, unless a mode is set.
  const mode = set ?? (/apt-pinvoke -m u/.test(hook) ? "a" : "i");
  if (mode === "l") return null;
  const listed = [...perl.matchAll(/blacklist_rc[^;]*/g)].flatMap(([list]) => [
    ...list.matchAll(/qr[(/](.+?)[)/]\s*(?:[,\])]|$)/gm),
  ]);
  const exempted = [...listed, ...perl.matchAll(/qr[(/](.+?)[)/]\s*(?:=>|\}\s*=)\s*0/g)];
  const why = mode === "a" ? "it restarts services after each run of apt" : "it offers a restart after each run of apt";
  return (unit) => (exempted.some(([, pattern = ""]) => matchesPattern(unit, pattern)) ? null : why);
}

function evaluateUnattendedUpgrades({ read, run }: HostReader): RestartCheck {
  if (read("/usr/bin/unattended-upgrade") === "" || !isEnabled(run, "apt-daily-upgrade.timer")) return null;
  const settings = run("apt-config", "dump");
  const readAll = (key: string) =>
    [...settings.matchAll(new RegExp(`^${key}(?:::)? "(.+)";$`, "gim"))].map(([, value = ""]) => value);
  if (readAll("APT::Periodic::Enable")[0] === "0" || (readAll("APT::Periodic::Unattended-Upgrade")[0] ?? "0") === "0")
    return null;
  if (/^(true|yes|on|1)$/i.test(readAll("Unattended-Upgrade::Automatic-Reboot")[0] ?? ""))
    return () => "Automatic-Reboot is on";
  return (_, file) => {
    // dpkg knows the file under /lib or under /usr/lib.
    const owners = run("dpkg-query", "--search", `*${file.replace(/^\/usr/, "")}`);
    const name = /^([a-z0-9.+-]+)[:,]/m.exec(owners)?.[1];
    if (!name || /^Status: hold/m.test(run("dpkg-query", "--status", name))) return null;
    const isExempted = readAll("Unattended-Upgrade::Package-Blacklist").some((one) =>
      matchesPattern(name, `^(?:${one})`),
    );
    return isExempted ? null : `it may upgrade ${name}`;
  };
}

function evaluateDnfAutomatic({ read, run }: HostReader): RestartCheck {
  const settings = read("/etc/dnf/automatic.conf");
  const applies =
    /^\s*apply_updates\s*=\s*(yes|true|1)/im.test(settings) &&
    ["dnf-automatic.timer", "dnf5-automatic.timer"].some((timer) => isEnabled(run, timer));
  if (!applies && (settings === "" || !isEnabled(run, "dnf-automatic-install.timer"))) return null;
  if (/^\s*reboot\s*=\s*when-/m.test(settings)) return () => "its setting reboot is not never";
  const excluded = [...`${read("/etc/dnf/dnf.conf")}\n${settings}`.matchAll(/^\s*exclude(?:pkgs)?\s*=(.*)/gm)].flatMap(
    ([, globs = ""]) => globs.split(/[\s,]+/),
  );
  return (_, file) => {
    const name = run("rpm", "--query", "--file", "--queryformat=%{NAME}", file);
    return name === "" || excluded.some((glob) => matchesGlob(name, glob)) ? null : `it may upgrade ${name}`;
  };
}

const isEnabled = (run: HostReader["run"], timer: string): boolean => run("systemctl", "is-enabled", timer) !== "";

/** A pattern that JavaScript cannot read spares nothing. */
function matchesPattern(text: string, pattern: string): boolean {
  try {
    return new RegExp(pattern).test(text);
  } catch {
    return false;
  }
}
