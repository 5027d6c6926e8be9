/** Decides from new observations whether a host is powered off or on now, and returns the event that says so. */
import type { PowerReading } from "../../agents/power-devices.ts";
import type { Order } from "../../orders/order.ts";
import type { IssuedCommand, Power } from "../../orders/order-events.ts";
import type { SequencedStep } from "../../orders/sequence.ts";
import { type BegunStep, STILL_STARTING } from "../execution/begin-step.ts";
import { refuseUnreadClusters } from "../hosts/reboot-check.ts";
import {
  describeAgent,
  findLastSwitch,
  listClustersOn,
  listUnstopped,
  type PowerDependencies,
  whyCannotPowerOff,
} from "./inspect-power.ts";

/** How long a person's decision to cut the power holds, and how long the device may then take. */
const HARD_OFF_MS = 120_000;

interface PowerStep {
  readonly order: Order;
  readonly step: SequencedStep;
  readonly index: number;
  readonly host: string;
}

export class PowerSteps {
  readonly #dependencies: PowerDependencies;
  /** Resolves when the next host may be switched on. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(dependencies: PowerDependencies) {
    this.#dependencies = dependencies;
  }

  /** Throws run-open, in-order, not-leader. */
  begin(order: Order, step: SequencedStep, index: number): Promise<BegunStep> {
    const { clock, power, signal } = this.#dependencies;
    const at = { order, step, index, host: step.host ?? "" };
    if (step.verb === "power-off") return preparePowerOff(this.#dependencies, at);
    // Hosts are checked together, and switched in the order of their steps.
    const prepared = preparePowerOn(this.#dependencies, at);
    const begun = Promise.allSettled([prepared, this.#turn]).then(() => prepared);
    this.#turn = begun
      .then(({ event }) =>
        event && "action" in event && event.action === "power-on" ? clock.sleep(power.staggerMs, signal) : undefined,
      )
      .catch(() => undefined);
    return begun;
  }
}

async function preparePowerOff(dependencies: PowerDependencies, at: PowerStep): Promise<BegunStep> {
  const {
    agents,
    clusters,
    occupancy,
    power: { devices },
    clock,
  } = dependencies;
  const { order, step, index, host } = at;
  const program = devices.programOf(host);
  const ageMs = clock.wall() - (order.hardOff?.[index] ?? Number.NEGATIVE_INFINITY);
  const cut =
    program &&
    ageMs >= 0 &&
    ageMs < HARD_OFF_MS &&
    issue(at, { action: "hard-off", argv: [program], boot: step.boot ?? "", withinMs: HARD_OFF_MS, hasDevice: true });
  // Before the probes: the agent refuses the command if it has rebooted since.
  const agent = (await describeAgent(agents, host)) ?? (await describeAgent(agents, host));
  if (!agent) {
    const device = await devices.call(host, "status");
    return (device.is !== "off" && cut) || concludeSilent(at, device);
  }
  if (step.leftOn) return conclude(at, "skipped", "on", `left on: ${step.leftOn}`);
  // The power may have been cut and be back.
  if (agent.boot !== step.boot)
    return conclude(at, "failed", "on", "left on: it has booted since the plan, so only a new stop powers it off");
  const command = agent.hostCommands.find(({ action }) => action === "power-off");
  if (!command || command.problem) return conclude(at, "failed", "on", `left on: ${whyCannotPowerOff(agent)}`);
  const isUnfinished = (other: SequencedStep, i: number) =>
    other.verb === "power-off" &&
    !other.last &&
    !order.skipped.has(i) &&
    !order.power?.[i]?.stopped &&
    order.power?.[i]?.power !== "off";
  const unfinished = step.last && order.steps.find(isUnfinished);
  if (unfinished) return conclude(at, "failed", "on", `left on: Muster is still needed for ${unfinished.host}`);
  const refused = refuseUnreadClusters(clusters, order.options.overrides);
  if (refused.length > 0) return { run: null, plan: { refused } };
  const busy = agent.open.find(({ id }) => !id.startsWith(`${order.id}/`));
  if (busy) return refuse("host-busy", `${busy.id} is still running there`, "that command has ended");
  const here = listClustersOn(clusters, host);
  const running = await listUnstopped(dependencies, host, here);
  if (running.length > 0)
    return refuse(
      "not-stopped",
      running.map(({ message }) => message).join("; "),
      "it is seen stopped, and nothing starts it again",
    );
  for (const name of step.last ? clusters.known.keys() : here) occupancy.mustBeFree(name, { order: order.id });
  const { argv, withinMs } = command;
  return (
    cut ||
    issue(at, {
      action: "power-off",
      argv,
      withinMs,
      boot: agent.boot,
      hasDevice: program !== null,
      ...(step.last && { last: true }),
    })
  );
}

function concludeSilent(at: PowerStep, device: PowerReading): BegunStep {
  if (device.is === "off") return conclude(at, "done", "off", "off already, says its power device");
  const power = device.is === "on" ? "on" : "unconfirmed";
  if (at.step.leftOn) return conclude(at, "skipped", power, `not powered off: ${at.step.leftOn}`);
  return conclude(at, "failed", power, "its agent is silent, so its nodes cannot be checked");
}

async function preparePowerOn(dependencies: PowerDependencies, at: PowerStep): Promise<BegunStep> {
  const { agents, store, power, clock } = dependencies;
  const { order, step, host } = at;
  const agent = await describeAgent(agents, host);
  const last = findLastSwitch(store.state, host);
  const boot = last?.action === "power-off" && clock.wall() < last.startedAtMs + last.withinMs ? last.boot : "";
  if (agent?.boot === boot)
    return refuse(STILL_STARTING, `it is still shutting down (${last?.id})`, "it has gone down");
  if (agent) return conclude(at, "done", "on", "on already: its agent answers");
  const isMissing = (name: string) => order.power?.[order.steps.findIndex((one) => one.host === name)]?.power !== "on";
  // A person who skips that host has decided.
  const missing = order.options.withinMs === undefined ? undefined : step.leaderHosts?.find(isMissing);
  if (missing)
    return conclude(
      at,
      "failed",
      "unconfirmed",
      `not powered on: without ${missing}, an older copy could take the lead at boot`,
    );
  const starting = await listStarting(dependencies, at);
  if (starting.length > 0)
    return refuse(STILL_STARTING, `${starting.join(", ")} started at boot, and is not up yet`, "it is up, or stopped");
  const program = power.devices.programOf(host);
  const device = await power.devices.call(host, "status");
  const isOff = device.is === "off";
  return issue(at, {
    ...(isOff && program
      ? { action: "power-on", argv: [program] }
      : {
          action: "await-agent",
          argv: [],
          note: device.is === "unknown" ? device.reason : "its power device says on",
        }),
    boot,
    withinMs: power.bootWithinMs,
  });
}

/** Nodes on earlier hosts, of products that must start in order even at boot. */
async function listStarting(
  { clusters, planner }: PowerDependencies,
  { order, step, host }: PowerStep,
): Promise<string[]> {
  const earlier = step.after.flatMap((i) => (order.power?.[i]?.power === "on" && order.steps[i]?.host) || []);
  const found = listClustersOn(clusters, host).map(async (name) => {
    const { start } = clusters.get(name).definition.procedures;
    return start && "adopts" in start && start.adopts ? [] : await planner.observeNodes(name, earlier);
  });
  return (await Promise.all(found))
    .flat()
    .flatMap(({ node, isNow }) => (isNow === "up" || isNow === "stopped" ? [] : node));
}

const refuse = (rule: string, message: string, passesWhen: string): BegunStep => ({
  run: null,
  plan: { refused: [{ rule, message, passesWhen, override: null }] },
});

const conclude = (
  { index }: PowerStep,
  how: "done" | "failed" | "skipped",
  power: Power,
  verdict: string,
): BegunStep => ({
  run: null,
  plan: { refused: [] },
  event: { type: "power-checked", step: index, how, power, verdict },
});

function issue(
  { order, index, host }: PowerStep,
  command: Omit<IssuedCommand, "step" | "id" | "host" | "attempt">,
): BegunStep {
  const attempt = (order.commands?.get(index)?.attempt ?? 0) + 1;
  const id = `${order.id}/${index + 1}/host/${command.action}/${attempt}`;
  return {
    run: null,
    plan: { refused: [] },
    event: { type: "host-command-issued", step: index, id, host, attempt, ...command },
  };
}
