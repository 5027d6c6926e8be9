/**
 * Keeps everything else from starting a node's units during a task that needs the node down, and at a boot that Muster causes. A hold ends
 * with Muster's own start of the node, or when a controller lifts it. The agent never lifts one by its own decision.
 */
import { HOLD_FOLDER, isBootHold } from "../../shared/boot-holds.ts";
import { hasOwnBootEntries, isFollowedByStart, startsOutsideUnits } from "../../shared/definition/boot-setup.ts";
import { listNames } from "../../shared/document/nearest.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { readNodeCommand } from "../../shared/node-command.ts";
import { parseTaskAction } from "../../shared/tasks.ts";
import { describeError } from "../../shared/text.ts";
import type { NodeBoot } from "../../shared/wire/generated/muster/agent/v1/NodeBoot.ts";
import type { BootEntries, ProductTraces } from "../boot/boot-entries.ts";
import type { NodeRef } from "../node-ref.ts";
import type { HoldFiles } from "../systemd/hold-files.ts";
import type { UnitManager } from "../systemd/manager.ts";
import type { SkippedUnits } from "../systemd/skipped-units.ts";
import { KeyedLock } from "./node-guard.ts";
import {
  type CommandRequest,
  checkNames,
  definitionOf,
  type HostRules,
  isOfStop,
  listNodeUnits,
  listProductTraces,
} from "./resolve-command.ts";

interface UnitHoldsDependencies {
  readonly files: HoldFiles;
  readonly manager: Pick<UnitManager, "reload" | "state" | "resolveAlias">;
  readonly rules: HostRules;
  readonly findBootEntries: (traces: ProductTraces) => Promise<BootEntries>;
  /** Missing where no real systemd runs. */
  readonly skipped?: Pick<SkippedUnits, "activate"> | undefined;
  readonly log: Logger;
  /** So that the next heartbeat is sent soon. */
  readonly onChange: () => void;
}

/** The name becomes part of a path. */
const UNIT_NAME = /^\w[\w:@.\\-]*$/;

export class UnitHolds {
  readonly #dependencies: UnitHoldsDependencies;
  readonly #lock = new KeyedLock();
  /** By command: the units that this process has held for it. */
  readonly #written = new Map<string, readonly string[]>();

  constructor(dependencies: UnitHoldsDependencies) {
    this.#dependencies = dependencies;
  }

  /** The commands for which units are held. */
  list(): string[] {
    return this.#dependencies.files.list();
  }

  listBroken(): string[] {
    return this.#dependencies.files.listBroken();
  }

  /** What a hold through a boot would hold, or why it would not keep the node down. Never rejects. */
  async describeBoot(node: NodeRef): Promise<NodeBoot> {
    try {
      await this.#dependencies.files.checkWritable();
      return { node: node.node, units: await this.#listBootUnits(node), obstacle: "" };
    } catch (error) {
      return { node: node.node, units: [], obstacle: describeError(error) };
    }
  }

  /** Holds or releases the node's units, as its next command needs them. Resolves to the reason why that must not run, or null. */
  async prepare(request: CommandRequest): Promise<string | null> {
    const { node, action, parameters } = request;
    const isTask = parseTaskAction(action) !== null;
    const holds = isTask && parameters.hold === "yes";
    try {
      if (holds) return await this.#change(() => this.#hold(request));
      if (!isTask && isFollowedByStart(definitionOf(node, this.#dependencies.rules), action))
        return await this.#holdThroughReboot(request);
      const own = this.list().filter((id) => {
        const held = readNodeCommand(id);
        return held.cluster === node.cluster && held.node === node.node;
      });
      if (own.length > 0 && (isTask ? parameters.hold === "no" : !isOfStop(request, this.#dependencies.rules)))
        await this.lift(own);
      return null;
    } catch (error) {
      return `its unit cannot be ${holds ? "held" : "released"}: ${describeError(error)}. The agent must be able to write to ${HOLD_FOLDER} and to reload systemd`;
    }
  }

  /** For a task on another node, a reboot or a power-off. Heartbeats are its only proof, so a hold that has not worked is removed. Throws bad-parameter. */
  async hold(id: string, node: NodeRef): Promise<void> {
    checkNames({ id, node, action: readNodeCommand(id).action });
    const blocker = await this.#change(async () => {
      const wasBroken = this.listBroken().includes(id);
      const why = await this.#hold({ id, node }).catch(describeError);
      // What is left of a broken hold still protects its units.
      if (why === null || wasBroken) return why;
      this.#written.delete(id);
      await this.#dependencies.files.remove(id);
      return why;
    });
    if (blocker !== null)
      throw new MusterError("bad-parameter", `the units of ${node.node} cannot be held: ${blocker}`);
  }

  /** A task may have deleted its own hold, as `systemctl revert` does. The caller reloads systemd. */
  restore(id: string): Promise<void> {
    const { files } = this.#dependencies;
    return this.#change(async () => {
      const units = this.#written.get(id);
      if (units) await files.write(id, units);
      this.#written.delete(id);
    });
  }

  /** Ignores commands that hold nothing. */
  lift(commands: readonly string[]): Promise<void> {
    const { files, manager, log } = this.#dependencies;
    return this.#change(async () => {
      for (const id of commands) this.#written.delete(id);
      const held = files.list().filter((id) => commands.includes(id));
      if (held.length === 0) return;
      for (const id of held) await files.remove(id);
      log.info({ commands: held }, "lifted the hold on a node's units");
      // The units can start even without it.
      await manager.reload().catch((err: unknown) => log.warn({ err }, "cannot reload systemd"));
    });
  }

  /** For a server that runs outside a unit: makes the units active that a boot has skipped. Never rejects. */
  activateUnits(node: NodeRef): Promise<void> {
    const { rules, skipped, findBootEntries, log } = this.#dependencies;
    const warn = (unit?: string) => (err: unknown) =>
      log.warn({ node: node.node, unit, err }, "cannot make a unit active, so a shutdown will not run its ExecStop");
    const activate = async (): Promise<void> => {
      const definition = definitionOf(node, rules);
      if (!skipped || !startsOutsideUnits(definition)) return;
      const declared = this.#listUnits(node);
      const { units } = await findBootEntries({ ...listProductTraces(node, definition, rules), declared });
      for (const unit of [...declared, ...units].filter((one) => UNIT_NAME.test(one)))
        if (await skipped.activate(unit).catch(warn(unit)))
          log.info({ unit }, "made a unit active that a boot had skipped");
    };
    // It has a lock of its own, so that it delays no start.
    return this.#lock.run("activation", activate).catch(warn());
  }

  /** A roll keeps its order by itself, so its reboot goes ahead without a hold too. */
  async #holdThroughReboot({ id, node }: CommandRequest): Promise<null> {
    await this.hold(id, node).catch((err: unknown) =>
      this.#dependencies.log.warn({ cmd: id, err }, "the node may start at boot"),
    );
    return null;
  }

  #listUnits(node: NodeRef): string[] {
    const { rules } = this.#dependencies;
    return listNodeUnits(node, definitionOf(node, rules), rules).map((unit) =>
      /\.(service|target)$/.test(unit) ? unit : `${unit}.service`,
    );
  }

  /** Rejects if anything else may start the node at boot. */
  async #listBootUnits(node: NodeRef): Promise<string[]> {
    const { rules, findBootEntries } = this.#dependencies;
    const definition = definitionOf(node, rules);
    const declared = this.#listUnits(node);
    if (!hasOwnBootEntries(definition)) {
      if (declared.length === 0) throw new Error(`Muster knows no unit that starts ${definition.title}`);
      return declared;
    }
    const { units, others } = await findBootEntries({ ...listProductTraces(node, definition, rules), declared });
    if (others.length > 0) throw new Error(`${listNames(others)} may start ${definition.title} at boot`);
    return [...declared, ...units];
  }

  async #hold({ id, node }: Pick<CommandRequest, "id" | "node">): Promise<string | null> {
    const { files, manager, log } = this.#dependencies;
    const units = isBootHold(id) ? await this.#listBootUnits(node) : this.#listUnits(node);
    if (units.length === 0) return null;
    const malformed = units.find((unit) => !UNIT_NAME.test(unit));
    if (malformed !== undefined) return `${JSON.stringify(malformed)} is not the name of a unit`;
    // systemd 239 reads the drop-ins of an alias only once it has loaded that name.
    const own = await Promise.all(units.map((unit) => manager.resolveAlias?.(unit).catch(() => unit) ?? unit));
    const names = [...new Set([...units, ...own.filter((unit) => UNIT_NAME.test(unit))])];
    await files.write(id, names);
    this.#written.set(id, names);
    await manager.reload();
    log.info({ cmd: id, units }, "holding a node's units");
    for (const unit of units.filter((one) => one.endsWith(".service"))) {
      const state = await manager.state(unit);
      if (state && (state.mainPid > 0 || state.activeState === "activating"))
        return `something started ${unit} before it was held`;
    }
    return null;
  }

  #change<T>(work: () => Promise<T>): Promise<T> {
    return this.#lock.run("", work).finally(this.#dependencies.onChange);
  }
}
