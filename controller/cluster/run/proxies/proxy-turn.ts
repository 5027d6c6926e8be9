/** Collects one decision about a run's proxies: what is seen of each, how long each wait has lasted, and what is to be done. Pure. */
import type { ProxyAction } from "../../../../shared/definition/schema/proxy-schema.ts";
import type { ObservationReader } from "../../observations/observation-reader.ts";
import { freshObservations } from "../../observations/observation-store.ts";
import type { Debt } from "../../plan/debt.ts";
import { type ProxyBlockers, type ProxyState, readBlockers, readProxyState } from "../../plan/proxies/proxy-state.ts";
import { PROXY_RISK, PROXY_RULE } from "../../plan/proxies/proxy-steps.ts";
import type { ProxyTarget } from "../../plan/proxies/proxy-target.ts";
import type { PlannedProxy } from "../../plan/proxies/proxy-types.ts";
import { maxObservationAge } from "../base/deadlines.ts";
import type { DecisionInput, Effect, UnstampedEvent } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { outcomeOf } from "../log/command-entry.ts";
import { NO_PROXY_WORK } from "../model/evolve-proxies.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { commandId, currentPhase, type ProxyCommand, type ProxyWork, type Run } from "../model/run.ts";

/** How often a command is tried in one phase, until a person resumes the run. Each command sets a state, so repeating it does no harm. */
export const TRIES = 5;
/** How long to wait for a proxy that a stop needs: enough for its agent to restart. Then a person decides. */
export const NEEDED_WITHIN_MS = 20_000;
/** How long to wait for a proxy without which the run goes on. */
export const OPTIONAL_WITHIN_MS = 3_000;
/** How long to wait before a command that has failed is tried again. */
const RETRY_AFTER_MS = 1_000;

export class ProxyTurn {
  readonly run: Run;
  readonly input: DecisionInput;
  readonly targets: readonly ProxyTarget[];
  readonly work: ProxyWork;
  readonly effects: Effect[] = [];
  /** What is done or waited for, as sentences. */
  readonly says: string[] = [];
  /** When each wait began, by its key. */
  readonly waits: Map<string, number>;
  readonly #busy = new Set<string>();

  constructor(run: Run, input: DecisionInput, targets: readonly ProxyTarget[]) {
    this.run = run;
    this.input = input;
    this.targets = targets;
    this.work = run.proxies ?? NO_PROXY_WORK;
    this.waits = new Map(input.timers.proxies);
    for (const { id, proxy, ended } of this.work.commands) {
      if (ended) continue;
      this.#busy.add(proxy);
      this.effects.push({ do: "settle-proxy", proxy, id });
    }
  }

  get hasEvents(): boolean {
    return this.effects.some((effect) => effect.do === "append");
  }

  /** Returns the milliseconds since the first call with this key. A person's resume begins every wait again. */
  countMs(key: string): number {
    const own = `${this.run.pauses}/${key}`;
    if (!this.waits.has(own)) this.waits.set(own, this.input.now);
    return this.input.now - (this.waits.get(own) ?? 0);
  }

  /** Whether the wait with this key has exceeded the limit. Limits are for real processes, so they stay real time in a rehearsal. */
  hasWaited = (key: string, limitMs: number): boolean => this.countMs(key) > limitMs * this.input.speed;

  findPlanned = ({ proxy }: ProxyTarget): PlannedProxy | undefined =>
    this.run.plan.proxies?.find(({ name }) => name === proxy.name);

  /** Whether the plan has said that this backend cannot be drained or routed. */
  isSkipped = (target: ProxyTarget, backend: string): boolean =>
    this.findPlanned(target)?.skips?.includes(backend) === true;

  isOptional(target: ProxyTarget): boolean {
    const { name, host } = target.proxy;
    if (this.findPlanned(target)?.isOptional) return true;
    return this.run.deadHosts.has(host) || isOverridden(this.run, PROXY_RULE, name);
  }

  /**
   * Requests the proxy's probes, and returns its state as observed after its last command and after `watermark`. The state is unknown while
   * a command has no result.
   */
  observe(target: ProxyTarget, watermark = 0): ProxyState {
    const { name } = target.proxy;
    const last = this.listCommands(target).at(-1);
    let state: ProxyState = { known: false, reason: `${last?.action ?? "a command"} has no result yet` };
    if (!this.#busy.has(name)) {
      const least = Math.max(watermark, this.work.floors[name] ?? this.run.watermark);
      state = readProxyState(target, this.run.cluster, this.#request(target, target.probes, least));
    }
    if (state.known) this.waits.delete(`${this.run.pauses}/unseen/${name}`);
    else this.countMs(`unseen/${name}`);
    return state;
  }

  observeBlockers = (target: ProxyTarget): ProxyBlockers =>
    readBlockers(target, this.#request(target, target.blockerProbes, this.run.watermark));

  #request(
    { proxy, cluster, definition }: ProxyTarget,
    probes: readonly string[],
    watermark: number,
  ): ObservationReader {
    const { observations, now, speed } = this.input;
    // A request needs a token that this controller gave.
    this.effects.push({
      do: "probe-proxy",
      proxy: proxy.name,
      probes,
      watermark: Math.max(watermark, this.run.watermark),
    });
    const demand = { watermark: watermark, maxAgeMs: maxObservationAge(speed), now, digest: definition.digest };
    return freshObservations(observations, cluster.name, demand);
  }

  /** Whether the proxy has been unknown for no longer than `limitMs`. If so, adds a sentence that says what is waited for. */
  awaits({ proxy }: ProxyTarget, { reason }: { readonly reason: string }, limitMs: number): boolean {
    if (this.hasWaited(`unseen/${proxy.name}`, limitMs)) return false;
    this.says.push(`Checking the proxy ${proxy.name}: ${reason}.`);
    return true;
  }

  /**
   * Waits for an unknown proxy whose state a command needs, and then gives up on it. Returns whether the command must wait or the run
   * pauses.
   */
  holdsUp(target: ProxyTarget, state: { readonly reason: string }): boolean {
    if (this.awaits(target, state, this.isOptional(target) ? OPTIONAL_WITHIN_MS : NEEDED_WITHIN_MS)) return true;
    const { name, host } = target.proxy;
    return this.giveUp(target, `the proxy ${name} on ${host} cannot be checked: ${state.reason}`, "it answers again");
  }

  isBusy = ({ proxy }: ProxyTarget): boolean => this.#busy.has(proxy.name);

  listCommands = ({ proxy }: ProxyTarget, ...actions: ProxyAction[]): ProxyCommand[] =>
    this.work.commands.filter((one) => one.proxy === proxy.name && (!actions.length || actions.includes(one.action)));

  listTries = (target: ProxyTarget, action: ProxyAction, phase = this.#phase): ProxyCommand[] =>
    this.listCommands(target, action).filter((one) => one.phase === phase && one.pauses === this.run.pauses);

  /** Issues a command on the proxy, or waits to try it again. Returns false if its tries are used up. `debts` are recorded first. */
  issue(
    target: ProxyTarget,
    action: ProxyAction,
    values: Readonly<Record<string, string>>,
    says: string,
    debts: readonly UnstampedEvent[] = [],
  ): boolean {
    const { name: proxy } = target.proxy;
    if (this.#busy.has(proxy)) return true;
    const declared = target.definition.actions[action]?.parameters ?? {};
    const parameters = Object.fromEntries(Object.entries(values).filter(([key]) => key in declared));
    // The parameter `paused` is ignored, because a route stays the same command when the proxy's pause has ended.
    const identify = (given: object): string => JSON.stringify({ ...given, paused: undefined });
    const tries = this.listTries(target, action).filter((one) => identify(one.parameters) === identify(parameters));
    if (tries.length >= TRIES) return false;
    const last = tries.at(-1);
    // No client waits for an undrain, so its tries can outlast the restart of a balancer.
    const delayMs = RETRY_AFTER_MS * (action === "undrain" ? 2 ** (tries.length - 1) : 1);
    if (last && !hasSucceeded(last) && !this.hasWaited(`retry/${last.id}`, delayMs)) {
      this.says.push(`Trying again in a moment: ${describeResult(last)}.`);
      return true;
    }
    const phase = this.#phase;
    // The id includes the epoch, so that an earlier command's result is never taken for this one's if the journal has lost its end.
    const id = `${commandId(this.run.id, phase, proxy, action, this.listCommands(target).length + 1)}-${this.run.epoch}`;
    this.#busy.add(proxy);
    this.append(...debts, { type: "proxy-command-issued", id, phase, proxy, action, parameters });
    this.says.push(says);
    return true;
  }

  append(...events: readonly UnstampedEvent[]): void {
    this.effects.push(...events.map((event): Effect => ({ do: "append", event })));
  }

  /** Pauses the run, unless it may go on without this proxy. Returns true if the run must not go on. */
  giveUp(target: ProxyTarget, reason: string, passesWhen: string): boolean {
    if (this.isOptional(target) || this.run.status.is !== "running") return false;
    if (this.hasEvents) return true;
    const refusal = { passesWhen, override: `${PROXY_RULE}:${target.proxy.name}`, risk: PROXY_RISK };
    const { effects, sentence } = pause(this.input, PROXY_RULE, reason, null, null, refusal);
    this.effects.push(...effects);
    this.says.push(sentence);
    return true;
  }

  listDebts = ({ proxy }: ProxyTarget): Debt[] => this.run.debts.filter((debt) => debt.proxy?.name === proxy.name);

  get #phase(): number {
    return currentPhase(this.run)?.index ?? this.run.phases.length - 1;
  }
}

export const hasSucceeded = ({ ended }: ProxyCommand): boolean => ended?.outcome === "exited" && ended.code === 0;

/** Describes the result of a proxy's command. After a failure, it quotes the last line that the command printed. */
export function describeResult(command: ProxyCommand | undefined): string {
  if (!command?.ended) return "it has no result";
  const result = hasSucceeded(command) ? "had no lasting effect" : outcomeOf({ ended: command.ended });
  const quoted = hasSucceeded(command) || command.tail.length === 0 ? "" : `: ${command.tail.at(-1)}`;
  return `${command.action} on ${command.proxy} ${result}${quoted}`;
}
