/** Connects the keeper of the inventory to this host: its package manager, its package database and the site's options. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { release } from "node:os";
import { basename } from "node:path";
import { systemClock } from "../../shared/clock.ts";
import type { AgentConfig } from "../../shared/config/agent.ts";
import { tryOr } from "../../shared/errors.ts";
import type { InventoryInput } from "../../shared/wire/generated/muster/state/v1/Inventory.ts";
import { runOf } from "../commands/command-id.ts";
import { describeHostCommand, type Patching } from "../commands/host-commands.ts";
import type { ClosedRuns } from "../commands/ledger/closed-runs.ts";
import type { Ledger } from "../commands/ledger/ledger.ts";
import { InventoryKeeper } from "./inventory-keeper.ts";
import { type PackageManager, systemSchema, updatesSchema } from "./inventory-types.ts";
import { isProgramInstalled, readInUnit } from "./inventory-unit.ts";

/** A run that stays open for longer than this after its last command no longer delays the inventory. */
const BUSY_FOR_MS = 2 * 3_600_000;

const DATABASES: Readonly<Record<PackageManager, readonly string[]>> = {
  apt: ["/var/lib/dpkg/status"],
  dnf: ["/var/lib/rpm/rpmdb.sqlite", "/var/lib/rpm/Packages", "/usr/lib/sysimage/rpm/rpmdb.sqlite"],
};

export interface HostInventory {
  describe(): InventoryInput;
  /** Keeps the inventory until the signal aborts. Never rejects. */
  run(signal: AbortSignal): Promise<void>;
}

interface InventoryOptions {
  readonly config: AgentConfig;
  readonly patching: Patching;
  readonly ledger: Ledger;
  readonly closed: ClosedRuns;
  readonly onChange: () => void;
}

export function openInventory({ config, patching, ledger, closed, onChange }: InventoryOptions): HostInventory {
  if (!config.inventory.enabled) return createUnknown("agent.yaml turns the inventory off");
  if (!isProgramInstalled()) return createUnknown("the agent does not run from an installation");
  const manager = findManager();
  if (manager === null) return createUnknown("this host has neither apt nor dnf");
  const folder = `${config.state}/inventory`;
  return new InventoryKeeper({
    clock: systemClock,
    everyMs: config.inventory.every,
    random: Math.random,
    runningKernel: release(),
    readStamps: () => {
      const updates = DATABASES[manager].map(readStamp).join();
      return { updates, system: `${updates} ${readStamp("/run/reboot-required")}` };
    },
    readSystem: (signal) => readInUnit({ part: "system", manager, options: [] }, systemSchema, folder, signal),
    readUpdates: (signal) =>
      readInUnit({ part: "updates", manager, options: listOptions(patching, manager) }, updatesSchema, folder, signal),
    isBusy: () => hasOpenRun(ledger, closed, systemClock.wall()),
    onChange,
  });
}

/** Whether a run or a job has begun on this host and has not ended. A job that powers the host off is never closed here. */
export function hasOpenRun(ledger: Pick<Ledger, "records">, closed: Pick<ClosedRuns, "has">, wallMs: number): boolean {
  return [...ledger.records].some(([id, record]) => {
    if (record.kind !== "intent" || record.intent.action === "power-off") return false;
    return Math.abs(wallMs - record.intent.atMs) < BUSY_FOR_MS && !closed.has(runOf(id));
  });
}

const createUnknown = (reason: string): HostInventory => ({
  describe: () => ({ runningKernel: release(), updatesReason: reason, rebootReason: reason }),
  run: async () => {},
});

/** Either family of systems can install the other's package manager as a tool, so the system's name decides between the two. */
function findManager(): PackageManager | null {
  const system = tryOr(() => readFileSync("/etc/os-release", "utf8"), "");
  if (existsSync("/usr/bin/dnf") && !/^ID(_LIKE)?=.*(debian|ubuntu)/m.test(system)) return "dnf";
  return existsSync("/usr/bin/apt-get") && existsSync("/var/lib/dpkg/status") ? "apt" : null;
}

function readStamp(file: string): string {
  const stat = tryOr(() => statSync(file, { throwIfNoEntry: false }), undefined);
  return stat ? `${stat.ino}/${stat.mtimeMs}` : "";
}

/** Returns the options that the site gives to the bundled script, such as a proxy or a release. `--security` would hide the other updates. */
function listOptions(patching: Patching, manager: PackageManager): string[] {
  const { argv: [program = "", , ...options] = [], problem } = describeHostCommand(patching, "patch");
  return problem === "" && basename(program) === `patch-${manager}`
    ? options.filter((one) => one !== "--security")
    : [];
}
