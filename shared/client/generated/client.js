/** Muster's client for programs: `import { MusterClient } from "muster/client"`. docs/programs.md shows its use. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Api } from "../generated/api.js";
import { Controllers } from "./controllers.js";
export { MusterApiError } from "./controllers.js";
const POLL_MS = 500;
/** Every method rejects with a MusterApiError. */
export class MusterClient {
    /** Every route of the HTTP API, by its operationId. Each call goes to the leading controller. */
    api;
    #controllers;
    constructor(options) {
        this.#controllers = new Controllers(options);
        this.api = new Api({ baseUrl: "", customFetch: (path, init) => this.#controllers.send(String(path), init) }).v1;
    }
    /** Returns the address of the leading controller, and waits for one if necessary. */
    findLeader() {
        return this.#controllers.findLeader();
    }
    /** Plans a change of one cluster, and starts exactly that plan. */
    async startRun(cluster, request, { key = randomUUID(), review } = {}) {
        const plan = await this.api.makePlan(cluster, { verb: request.verb, options: request.options ?? {} });
        await review?.(plan);
        // A refused plan is sent too: if the key has started a run already, that run is the answer.
        return await this.api.startRun(cluster, { ...request, plan: plan.id }, { headers: { "Idempotency-Key": key } });
    }
    /** The same for a job: a patch, a drain, several clusters, or a change with a deadline, a window or a time. */
    async startJob(request, { key = randomUUID(), review } = {}) {
        const { verb, clusters = [], all = false, selector = "", options = {} } = request;
        const plan = await this.api.planOrder({ verb, clusters, all, selector, options });
        await review?.(plan);
        return await this.api.startOrder({ ...request, plan: plan.id }, { headers: { "Idempotency-Key": key } });
    }
    /** Returns the run once it has ended or paused, also after another controller has taken it over. */
    followRun(id, options = {}) {
        return follow((signal) => this.api.getRun(id, {}, { signal }), options);
    }
    followJob(id, options = {}) {
        return follow((signal) => this.api.getOrder(id, { signal }), options);
    }
}
async function follow(read, { onState, signal = new AbortController().signal }) {
    for (;;) {
        const state = await read(signal);
        onState?.(state);
        if (state.endedMs > 0 || state.state === "paused")
            return state;
        await sleep(POLL_MS, undefined, { signal });
    }
}
