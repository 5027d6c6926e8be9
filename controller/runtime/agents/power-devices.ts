/** Reads and switches the power of hosts through fence agents. Options and secrets go to standard input, never into argv. */
import { basename } from "node:path";
import type { PowerConfig } from "../../../shared/config/power.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { describeError } from "../../../shared/text.ts";
import { Turns } from "./turns.ts";

/** How many calls may read at a time; as many again may switch. A call takes two or three of the 64 tasks of the controller's unit. */
const CALLS_AT_ONCE = 6;
const OUTPUT_BYTES = 256 * 1024;
const SECRET_BYTES = 8 * 1024;

/**
 * The options of the package fence-agents that take no value. From its version 4.12 on, `NAME=0` turns most of them on, so they are turned
 * off by leaving them out.
 */
const SWITCHES = new Set(
  `aptpl baremetalsolution crashdump disable_http_filter disable_ssl earlyexit force graceful help ignore_instance_state
  ignore_tag_write_failure inet4_only inet6_only insecure invert_sg_removal load_on_activate missing_as_off msi network_fencing
  no_shared_storage notls onfence_poweroff port_as_ip pve_node_auto quiet readonly secure skip_race_check ssh ssl_insecure ssl_secure
  stackdriver_logging sudo suppress_errors unfence_ignore_restore usage use_cookies use_sudo verbose version`.split(
    /\s+/,
  ),
);
/** Some fence agents turn these options on by default, and do read their value. */
const ON_BY_DEFAULT = new Set(["instance_filtering", "lanplus", "skip_os_shutdown", "ssl"]);

export type PowerReading = { readonly is: "on" | "off" } | { readonly is: "unknown"; readonly reason: string };
type DeviceAction = "status" | "on" | "off";

export interface PowerDevices {
  /** Returns the fence agent of the host's power device. Null if the host has no device. */
  programOf(host: string): string | null;
  /**
   * Reads or switches a host's power, and returns the state afterwards. Never rejects. `isWanted` is asked when the call's turn has come.
   */
  call(host: string, action: DeviceAction, isWanted?: () => boolean): Promise<PowerReading>;
}

export interface PowerSetup {
  readonly devices: PowerDevices;
  readonly staggerMs: number;
  readonly bootWithinMs: number;
  /** Hosts that Muster is known to depend on. */
  readonly last: readonly string[];
}

export function connectPower({ devices, stagger, bootWithin, last }: PowerConfig): PowerSetup {
  const byHost = new Map(Object.entries(devices));
  const [reads, switches] = [new Turns(CALLS_AT_ONCE), new Turns(CALLS_AT_ONCE)];
  const call: PowerDevices["call"] = async (host, action, isWanted = () => true) => {
    const device = byHost.get(host);
    if (!device) return unknown("it has no power device");
    return await (action === "status" ? reads : switches)
      .take(async () => (isWanted() ? await runFenceAgent(device, action) : unknown("its device was not called")))
      .catch((error: unknown) => unknown(describeError(error)));
  };
  const programOf = (host: string) => byHost.get(host)?.agent ?? null;
  return { devices: { programOf, call }, staggerMs: stagger, bootWithinMs: bootWithin, last };
}

const unknown = (reason: string): PowerReading => ({ is: "unknown", reason });

async function runFenceAgent(device: PowerConfig["devices"][string], action: DeviceAction): Promise<PowerReading> {
  const { execa } = await import("execa");
  const secrets = Object.entries(device.secretFiles).map(([name, file]) => [name, readSecret(file)] as const);
  // The action comes first: with input that was cut short, a fence agent would take its default, a reboot.
  const input = [["action", action] as const, ...Object.entries(device.options), ...secrets]
    .filter(([name, value]) => !isSwitchedOff(name, value))
    .map(([name, value]) => `${name}=${typeof value === "boolean" ? Number(value) : value}\n`)
    .join("");
  const child = execa(device.agent, [], { input, reject: false, detached: true, maxBuffer: OUTPUT_BYTES });
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    killGroup(child.pid);
    child.stdout.destroy();
    child.stderr.destroy();
  }, device.within);
  const { exitCode, stdout = "", stderr = "", code, signal } = await child.finally(() => clearTimeout(timer));
  const name = basename(device.agent);
  if (isLate) return unknown(`${name} gave no answer within ${device.within / 1000} s`);
  if (exitCode === undefined) return unknown(`${device.agent} did not run to its end: ${code ?? signal}`);
  if (exitCode === 0) return { is: action === "off" ? "off" : "on" };
  // Python and shells also exit with 2 when they cannot run a script.
  if (action === "status" && exitCode === 2 && /^Status: OFF\b/im.test(stdout)) return { is: "off" };
  const output = secrets.reduce((text, [, secret]) => text.replaceAll(secret, "***"), `${stdout}\n${stderr}`);
  return unknown(`${name} exited with ${exitCode}: ${findComplaint(output)} (check its address, user and password)`);
}

/**
 * Whether an option is off and must therefore be left out. Only a switch is turned off by 0: elsewhere it is a value, as in `cipher: 0`.
 */
function isSwitchedOff(name: string, value: string | number | boolean): boolean {
  const key = name.replaceAll("-", "_");
  return value === false ? !ON_BY_DEFAULT.has(key) : SWITCHES.has(key) && /^(0|no|off|false)$/i.test(`${value}`.trim());
}

/** Returns the last line of a fence agent's output that says something, without its timestamp. */
export function findComplaint(output: string): string {
  const lines = sanitize(output).split("\n");
  const last = lines.findLast((line) => line.trim() !== "" && !line.includes("for usage")) ?? "no output";
  return last.slice(0, 240).replace(/^[\d :,-]+ERROR: /, "");
}

/** Kills a fence agent and the tools that it has started. */
function killGroup(pid: number | undefined): void {
  try {
    if (pid) process.kill(-pid, "SIGKILL");
  } catch {
    // The process group has just ended.
  }
}

/** Reads a secret from a file. Throws unless it is one line: the fence agent would read a second line as another option. */
function readSecret(file: string): string {
  const secret = readText(file, SECRET_BYTES).trim();
  if (secret === "" || /\p{Cc}/u.test(secret)) throw new Error(`${file} must contain the secret as one line`);
  return secret;
}
