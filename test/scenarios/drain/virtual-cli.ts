/** The real command line against a simulated fleet, in virtual time. */
import { fleetHandlers } from "../../../controller/api/fleet-service.ts";
import { localCalls } from "../../../controller/api/local-calls.ts";
import type { FleetSession } from "../../../controller/cli/client/session.ts";
import { runCommandLine } from "../../../controller/cli/command-line.ts";
import "../../../controller/cli/commands/drain-host.ts";
import { processTerminal, type Terminal } from "../../../controller/cli/context/terminal.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LOCAL } from "../../../shared/identity/caller.ts";
import { silentLogger } from "../../../shared/log.ts";
import { Fleet } from "../../simulation/cases/fleet.ts";
import type { SimController } from "../../simulation/controllers/controller.ts";
import { modelDefinition } from "../../simulation/products/any-product.ts";
import type { ModelHosts } from "../../simulation/products/model-hosts.ts";
import type { Stage } from "../../simulation/stage.ts";
import { runClockWhileWaiting } from "../scenario.ts";

const REAL = processTerminal(true);

/** On the model that is made from any definition. */
export function modelFleet(written: Definition, text: string): Fleet {
  const { definition, measured } = modelDefinition(written, text);
  const fleet = new Fleet(definition, text, ({ clock, dice }) => measured.world(clock, dice), true);
  // The model would judge every command as part of a restart.
  fleet.hosts.beginRun?.("");
  return fleet;
}

type CliFleet = Pick<Fleet, "controller" | "clock" | "stage" | "hosts" | "until"> & {
  /** Where controllers die or freeze, a call needs the deadline that a real one has. */
  readonly callWithinMs?: number;
};

/** For a stage that was built without a `Fleet`, such as one with several clusters. */
export function wrapStage(stage: Stage): CliFleet {
  const until = async (condition: () => boolean, what: string, withinMs = 4 * 3_600_000) => {
    if (!(await stage.clock.until(condition, withinMs))) throw new Error(`never came: ${what}`);
  };
  return { stage, until, clock: stage.clock, hosts: stage.world, controller: stage.controllers[0] as SimController };
}

export async function openCli<F extends CliFleet = Fleet>(fleet: F) {
  const { clock, callWithinMs } = fleet;
  const wait = runClockWhileWaiting(fleet);
  const office = () => {
    if (!fleet.controller.office) throw new MusterError("controller-away", "no controller answers");
    return fleet.controller.office;
  };
  const api = () => {
    const handlers = fleetHandlers(
      office(),
      silentLogger(),
      new AbortController().signal,
      fleet.controller.process.clock,
    );
    return localCalls(
      () => {},
      (method) => handlers[method],
    );
  };
  const limit = <T>(call: Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      const fail = () => reject(new MusterError("controller-away", "no controller answers"));
      const cancel = callWithinMs ? clock.after(callWithinMs, fail) : undefined;
      call.then(resolve, reject).finally(cancel);
    });
  // Time passes only during calls and sleeps, never while the CLI loads a module.
  const session: FleetSession = {
    address: "virtual",
    close: () => {},
    call: (method, request) => wait(limit(api().call(method, request, LOCAL))),
    async *watch(method, request, signal) {
      const left = new AbortController();
      const views = api()
        .watch(method, request, LOCAL, AbortSignal.any([signal, left.signal]))
        [Symbol.asyncIterator]();
      try {
        for (let next = await wait(limit(views.next())); !next.done; next = await wait(limit(views.next())))
          yield next.value;
      } finally {
        left.abort();
      }
    },
  };
  const pass = (ms: number) => wait(clock.sleep(ms));
  const muster = async (line: string, { user = "ann", answer = "", rows = 24, onMessage = (_: string) => {} } = {}) => {
    const said = { out: "", err: "" };
    const terminal: Terminal = {
      ...{ ...REAL, rows, redraws: false, interactive: false, env: { USER: user }, onInterrupt: () => () => {} },
      ...(answer && { interactive: true, ask: async () => answer }),
      clock: { now: () => clock.nowMs, wall: () => fleet.controller.process.clock.wall(), sleep: pass },
      style: () => ({ ...REAL.style(), width: 300 }),
      show: (text, to) => terminal[to](text),
      out: (text) => {
        said.out += `${text}\n`;
      },
      err: (text) => {
        said.err += `${text}\n`;
        onMessage(text);
      },
    };
    const exit = await runCommandLine(line.split(" "), terminal, (settings, command) =>
      command({ terminal, settings, fleet: async () => session }),
    );
    return { exit, ...said };
  };
  const apply = (text: string) => session.call("Apply", { file: "cluster.yaml", text, who: "ann" });
  await fleet.until(() => fleet.controller.leads, "the controller leads");
  await apply(fleet.stage.scene.text);
  await fleet.until(() => office().observations.agents.size === fleet.stage.hosts.size, "every agent has reported");
  return {
    ...{ fleet, session, office, pass, wait, muster, apply },
    /** Returns what it printed; throws at another exit code. */
    exits: async (code: number, line: string) => {
      const { exit, out, err } = await muster(line);
      if (exit !== code) throw new Error(`muster ${line} exited with ${exit}, not ${code}:\n${out}${err}`);
      return line.includes("-o json") ? out : out + err;
    },
    /** What the hosts really ran: "NODE ACTION". */
    commands: () => fleet.stage.witness.starts.map(({ id }) => id.split("/").slice(2, 4).join(" ")),
    drained: async () => (await session.call("GetStatus", {})).drained.map(({ host, state }) => `${host} ${state}`),
    byHand: (node: string, action: string) => wait((fleet.hosts as ModelHosts<never>).run(node, action)),
  };
}
