import type { Problem } from "../generated/api.js";
export interface ControllersOptions {
    /** The address of each controller, such as https://db-admin:7411. */
    readonly controllers: readonly string[];
    /** From `muster token add`, or a JWT of the provider. A function is asked before each request. */
    readonly token?: string | (() => string | Promise<string>) | undefined;
    /** PEM of the authority of the controllers' certificates. Default: the public authorities. */
    readonly ca?: string | undefined;
    /** PEM of a client certificate and its key, in place of a token. */
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
    /** How long a request waits for a leader. Default: two minutes. */
    readonly leaderWithinMs?: number | undefined;
}
export declare class MusterApiError extends Error {
    /** The controller's code, or `no-leader`, or `answer-lost` if a request may or may not have been carried out. */
    readonly code: string;
    /** The controller's answer, with the remedy and the rules that have refused a plan. */
    readonly problem: Problem | undefined;
    constructor(code: string, message: string, problem?: Problem);
}
export declare class Controllers {
    #private;
    constructor(options: ControllersOptions);
    findLeader(untilMs?: number, signal?: AbortSignal): Promise<string>;
    send(path: string, init?: RequestInit): Promise<Response>;
}
