/** Muster's client for programs: `import { MusterClient } from "muster/client"`. docs/programs.md shows its use. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Api, type Order, type Run } from "../generated/api.js";
import { Controllers, type ControllersOptions } from "./controllers.ts";

export type * from "../generated/api.js";
export { type ControllersOptions, MusterApiError } from "./controllers.ts";

export type Routes = Api<unknown>["v1"];
export type RunRequest = Omit<Parameters<Routes["startRun"]>[1], "plan">;
export type JobRequest = Omit<Parameters<Routes["startOrder"]>[0], "plan">;

export interface StartOptions<Plan> {
  /** The same key never starts a second change, even from another process. Default: a new one for this call. */
  readonly key?: string;
  /** Is called with the plan before it starts. If it throws, nothing starts. */
  readonly review?: (plan: Plan) => unknown;
}

export interface FollowOptions<State> {
  readonly onState?: (state: State) => void;
  /** Stops following. The change goes on. */
  readonly signal?: AbortSignal;
}

const POLL_MS = 500;

/** Every method rejects with a MusterApiError. */
export class MusterClient {
  /** Every route of the HTTP API, by its operationId. Each call goes to the leading controller. */
  readonly api: Routes;
  readonly #controllers: Controllers;

  constructor(options: ControllersOptions) {
    this.#controllers = new Controllers(options);
    this.api = new Api({ baseUrl: "", customFetch: (path, init) => this.#controllers.send(String(path), init) }).v1;
  }

  /** Returns the address of the leading controller, and waits for one if necessary. */
  findLeader(): Promise<string> {
    return this.#controllers.findLeader();
  }

  /** Plans a change of one cluster, and starts exactly that plan. */
  async startRun(
    cluster: string,
    request: RunRequest,
    { key = randomUUID(), review }: StartOptions<Awaited<ReturnType<Routes["makePlan"]>>> = {},
  ): Promise<Run> {
    const plan = await this.api.makePlan(cluster, { verb: request.verb, options: request.options ?? {} });
    await review?.(plan);
    // A refused plan is sent too: if the key has started a run already, that run is the answer.
    return await this.api.startRun(cluster, { ...request, plan: plan.id }, { headers: { "Idempotency-Key": key } });
  }

  /** The same for a job: a patch, a drain, several clusters, or a change with a deadline, a window or a time. */
  async startJob(
    request: JobRequest,
    { key = randomUUID(), review }: StartOptions<Awaited<ReturnType<Routes["planOrder"]>>> = {},
  ): Promise<Order> {
    const { verb, clusters = [], all = false, selector = "", options = {} } = request;
    const plan = await this.api.planOrder({ verb, clusters, all, selector, options });
    await review?.(plan);
    return await this.api.startOrder({ ...request, plan: plan.id }, { headers: { "Idempotency-Key": key } });
  }

  /** Returns the run once it has ended or paused, also after another controller has taken it over. */
  followRun(id: string, options: FollowOptions<Run> = {}): Promise<Run> {
    return follow((signal) => this.api.getRun(id, {}, { signal }), options);
  }

  followJob(id: string, options: FollowOptions<Order> = {}): Promise<Order> {
    return follow((signal) => this.api.getOrder(id, { signal }), options);
  }
}

async function follow<State extends Pick<Run | Order, "state" | "endedMs">>(
  read: (signal: AbortSignal) => Promise<State>,
  { onState, signal = new AbortController().signal }: FollowOptions<State>,
): Promise<State> {
  for (;;) {
    const state = await read(signal);
    onState?.(state);
    if (state.endedMs > 0 || state.state === "paused") return state;
    await sleep(POLL_MS, undefined, { signal });
  }
}
