/**
 * The systemd of a simulated host: transient units run the product's commands, outlive the agent, and vanish at a reboot. The host, not
 * Muster, records every start: this is the independent record for the judges.
 */
import type { HoldFiles } from "../../../agent/systemd/hold-files.ts";
import type { StartReply, TransientUnit, UnitManager, UnitState } from "../../../agent/systemd/manager.ts";

export interface Unit {
  readonly name: string;
  mainPid: number;
  exit: number | null;
}

export interface UnitsPorts {
  /** Runs the command; resolves with its exit code. It continues whatever happens to the agent. */
  readonly run: (name: string, argv: readonly string[]) => Promise<number>;
  readonly onStart: (name: string) => void;
}

export class SimUnits implements UnitManager {
  /** systemd does not answer. */
  away = false;
  /** The next start's reply is lost, after the job was queued (`late`) or before. */
  losesReply: "early" | "late" | null = null;
  /** Called when the units of running commands vanish. */
  onForget = (): void => undefined;
  readonly holds = new SimHolds();
  /** The units that the agent has made active after a boot had skipped them. */
  readonly activated = new Set<string>();
  readonly #ports: UnitsPorts;
  readonly #units = new Map<string, Unit>();
  readonly #waiting = new Map<string, Set<() => void>>();
  #pids = 1000;

  constructor(ports: UnitsPorts) {
    this.#ports = ports;
  }

  async startTransient(name: string, { argv }: TransientUnit): Promise<StartReply> {
    if (this.away) return { reply: "away", reason: "systemd does not answer" };
    if (this.#units.has(name)) return { reply: "exists" };
    const loses = this.losesReply;
    this.losesReply = null;
    if (loses === "early") return { reply: "lost", reason: "the connection broke" };
    this.#pids += 1;
    const unit: Unit = { name, mainPid: this.#pids, exit: null };
    this.#units.set(name, unit);
    this.#ports.onStart(name);
    void this.#ports.run(name, argv).then((exit) => {
      unit.mainPid = 0;
      unit.exit = exit;
      if (this.#units.get(name) === unit) this.#stir(name);
    });
    return loses === "late" ? { reply: "lost", reason: "the connection broke" } : { reply: "queued" };
  }

  async state(name: string): Promise<UnitState | null> {
    if (this.away) throw new Error("no answer");
    const unit = this.#units.get(name);
    if (!unit) return null;
    const ended = unit.exit !== null;
    const activeState = ended ? (unit.exit === 0 ? "active" : "failed") : "activating";
    return {
      ...{ activeState, subState: ended ? "exited" : "start", job: false, mainPid: unit.mainPid },
      ...{ execMainCode: ended ? 1 : 0, execMainStatus: unit.exit ?? 0, result: "success", controlGroup: "" },
    };
  }

  changed(name: string, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const all = this.#waiting.get(name) ?? new Set();
      this.#waiting.set(name, all);
      const wake = () => {
        all.delete(wake);
        signal.removeEventListener("abort", wake);
        resolve();
      };
      all.add(wake);
      signal.addEventListener("abort", wake, { once: true });
    });
  }

  async killMain(): Promise<void> {}

  async release(name: string): Promise<void> {
    this.#units.delete(name);
  }

  async reload(): Promise<void> {
    if (this.away) throw new Error("no answer");
    this.holds.load();
  }

  close(): void {}

  /** Somebody removes the units of running commands, which continue. */
  forgetRunning(): void {
    this.onForget();
    for (const [name, { exit }] of this.#units) if (exit === null && this.#units.delete(name)) this.#stir(name);
  }

  /** Nothing from before is known any more. */
  reboot(): void {
    this.holds.load();
    this.#units.clear();
    this.#waiting.clear();
    this.away = false;
    this.losesReply = null;
  }

  #stir(name: string): void {
    for (const wake of [...(this.#waiting.get(name) ?? [])]) wake();
  }
}

/** The drop-ins on a host's disk. One blocks a start once systemd has read it, and until it is deleted. */
class SimHolds implements HoldFiles {
  readonly #written = new Set<string>();
  #loaded: string[] = [];
  /** The simulated node that has this name in a cluster file. */
  findNode = (name: string): string => name;

  list = (): string[] => [...this.#written];
  listBroken = (): string[] => [];
  checkWritable = async (): Promise<void> => undefined;
  write = async (command: string): Promise<void> => void this.#written.add(command);
  remove = async (command: string): Promise<void> => void this.#written.delete(command);

  load(): void {
    this.#loaded = this.list();
  }

  blocks(node: string): boolean {
    return this.#loaded.some(
      (command) => this.#written.has(command) && this.findNode(command.split("/")[2] ?? "") === node,
    );
  }
}
