import { Api, type Order, type Run } from "../generated/api.js";
import { type ControllersOptions } from "./controllers.ts";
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
/** Every method rejects with a MusterApiError. */
export declare class MusterClient {
    #private;
    /** Every route of the HTTP API, by its operationId. Each call goes to the leading controller. */
    readonly api: Routes;
    constructor(options: ControllersOptions);
    /** Returns the address of the leading controller, and waits for one if necessary. */
    findLeader(): Promise<string>;
    /** Plans a change of one cluster, and starts exactly that plan. */
    startRun(cluster: string, request: RunRequest, { key, review }?: StartOptions<Awaited<ReturnType<Routes["makePlan"]>>>): Promise<Run>;
    /** The same for a job: a patch, a drain, several clusters, or a change with a deadline, a window or a time. */
    startJob(request: JobRequest, { key, review }?: StartOptions<Awaited<ReturnType<Routes["planOrder"]>>>): Promise<Order>;
    /** Returns the run once it has ended or paused, also after another controller has taken it over. */
    followRun(id: string, options?: FollowOptions<Run>): Promise<Run>;
    followJob(id: string, options?: FollowOptions<Order>): Promise<Order>;
}
