/**
 * The hosts of a simulated AtScale cluster with a virtual clock: runs vendor commands and probes on the pure model, without processes or
 * sockets. Records every command, for the tests that judge by it.
 */
import { beginWorld } from "../../controller/simulator/products/atscale/world/begin.ts";
import { faults, hasFault } from "../../controller/simulator/products/atscale/world/faults.ts";
import { askCopy } from "../../controller/simulator/products/atscale/world/receiver.ts";
import type { Setup, World } from "../../controller/simulator/products/atscale/world/state.ts";
import { step } from "../../controller/simulator/products/atscale/world/step.ts";
import { printStatus } from "../../controller/simulator/products/atscale/world/text/status.ts";
import { STATUS_MS } from "../../controller/simulator/products/atscale/world/timings.ts";
import { wanted } from "../../controller/simulator/products/atscale/world/wanted.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import type { Yield } from "../../shared/state/observation.ts";
import { type Ended, ModelHosts, no, readAs, seen } from "./model-hosts.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** What a virtual agent needs from its host. */
export interface Hosts {
  /** Runs an action's command; resolves with its exit code. It continues whatever happens to its caller. */
  run(node: string, action: string, parameters: Readonly<Record<string, string>>): Promise<number>;
  /** Runs one probe; never rejects. */
  probe(node: string, probe: string, signal: AbortSignal): Promise<Yield>;
}

export class VirtualHosts extends ModelHosts<World> implements Hosts {
  readonly #definition: Definition;

  constructor(setup: Setup, definition: Definition, clock: VirtualClock) {
    super({ faults, step }, beginWorld(setup), clock);
    this.#definition = definition;
  }

  async run(node: string, action: string): Promise<number> {
    const isBalance = action === "drain" || action === "undrain";
    const { exit } = await (isBalance
      ? this.call(node, "muster-lb", action, node)
      : this.call(node, `atscale_${action}`));
    return exit ?? 0;
  }

  /** Runs a vendor command like a person on the host. */
  call(node: string, command: string, ...argv: string[]): Promise<Ended> {
    return this.begin(node, command, ...argv).ended;
  }

  async probe(node: string, probe: string, signal: AbortSignal): Promise<Yield> {
    const declared = this.#definition.probes[probe];
    // These hosts lack optional parts of the product, unless the world has a balancer.
    if (declared?.when && !this.world.setup.balancer)
      return { result: "unknown", reason: `the probe ${probe} is not for this node` };
    if (probe !== "services" && declared && "run" in declared)
      return await this.read(this.begin(node, ...this.#argv(node, declared.run)), declared, signal);
    await this.clock.sleep(STATUS_MS);
    this.catchUp();
    switch (probe) {
      case "services":
        return readAs(declared && "format" in declared ? declared.format : probe, printStatus(this.world, node, []));
      case "processes":
        return seen(this.#processes(node));
      case "ports":
        return seen({ ports: PORTS.map((port) => ({ port, state: this.#listens(node, port) ? "open" : "closed" })) });
      case "ping":
        return seen(PINGS[this.world.hosts[node]?.ping ?? "closed"]);
      case "receiver":
        return this.#receiver(node);
      case "config":
        return seen({ exists: true, sha256: "0".repeat(64) });
      case "roll-call":
        return seen(this.#rollCall(node));
      default:
        return { result: "unknown", reason: `atscale has no probe ${probe}` };
    }
  }

  /** Options have their defaults here. */
  #filled(template: string, node: string): string {
    const { options } = this.#definition;
    return template.replace(/\{(\w+)\}/g, (_, name: string) =>
      name === "node" ? node : String(options[name]?.default),
    );
  }

  #argv(node: string, run: readonly string[]): [string, ...string[]] {
    const [program = "", ...argv] = run.map((part) => this.#filled(part, node));
    return [program.slice(program.lastIndexOf("/") + 1), ...argv];
  }

  #processes(node: string) {
    const all = wanted(this.world).processes.filter((process) => process.node === node);
    const told = all.map(({ program, stranger, key }, i) => ({
      stranger,
      process: {
        pid: 100 + i,
        name: program,
        shown: program,
        contains: { backgroundWriter: key.includes("background writer") },
        user: "atscale",
        tty: "?",
      },
    }));
    return {
      visible: "all",
      processes: told.filter((one) => !one.stranger).map((one) => one.process),
      others: told.filter((one) => one.stranger).map((one) => one.process),
    };
  }

  /** As the agent's probe of SQL reads it. */
  #receiver(node: string): Yield {
    if (!this.#listens(node, POSTGRES_PORT)) return no("connect ENOENT /tmp/.s.PGSQL.10520");
    const { is, ...answer } = askCopy(this.world, node);
    if (!("code" in answer)) return seen({ copy: [answer], failed: {} });
    return { ...no(answer.message), ...(answer.code.startsWith("28") ? { cannotAsk: true } : {}) } as Yield;
  }

  #listens(node: string, port: number): boolean {
    return wanted(this.world).ports.some((one) => one.node === node && one.port === port);
  }

  #rollCall(node: string) {
    const missing = hasFault(this.world, node, "missing-binary");
    const action = (name: string) => {
      const ok = name !== "stop" || !missing;
      return {
        ok,
        reason: ok ? "" : "/opt/atscale/bin/atscale_stop is not there",
        argv: [`/opt/atscale/bin/atscale_${name}`],
      };
    };
    const balance = (verb: string) => ({ ok: true, reason: "", argv: ["/usr/local/bin/muster-lb", verb, node] });
    return {
      digest: this.#definition.digest,
      runner: "systemd",
      user: { name: "atscale", exists: true },
      actions: { stop: action("stop"), start: action("start"), drain: balance("drain"), undrain: balance("undrain") },
    };
  }
}

/** The defaults of the definition's options. */
const POSTGRES_PORT = 10520;
const PORTS = [10500, 10502, POSTGRES_PORT];
const PINGS = {
  closed: { status: null, body: "", reachable: "refused" },
  cold: { status: 503, body: "starting", reachable: "yes" },
  warm: { status: 200, body: "OK", reachable: "yes" },
} as const;
