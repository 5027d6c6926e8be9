/** Sends a request to the leading controller, and repeats it after a takeover only where that cannot do anything twice. */
import { setTimeout as sleep } from "node:timers/promises";
import { checkServerIdentity } from "node:tls";
import { Agent, fetch } from "undici";
export class MusterApiError extends Error {
    /** The controller's code, or `no-leader`, or `answer-lost` if a request may or may not have been carried out. */
    code;
    /** The controller's answer, with the remedy and the rules that have refused a plan. */
    problem;
    constructor(code, message, problem) {
        super(message);
        this.name = "MusterApiError";
        this.code = code;
        this.problem = problem;
    }
}
const LEADER_WITHIN_MS = 120_000;
const ASK_LEADER_MS = 3_000;
const AGAIN_MS = 500;
/** A plan probes every node, and a probe may take minutes. */
const CHANGE_WITHIN_MS = 30 * 60_000;
const READ_WITHIN_MS = 60_000;
/** Another controller leads. */
const MISDIRECTED = 421;
/** A controller that has lost NATS, or a proxy without one. */
const UNAVAILABLE = [502, 503, 504];
export class Controllers {
    #options;
    #dispatcher;
    constructor(options) {
        const { ca, cert, key } = options;
        // A controller's own certificate says what it is, under whichever name or address it is called.
        const checkController = (host, certificate) => /(^|, )URI:muster:\/\/[^/,]+\/controller\//.test(certificate.subjectaltname ?? "")
            ? undefined
            : checkServerIdentity(host, certificate);
        const connect = { ...(ca && { ca, checkServerIdentity: checkController }), ...(cert && key && { cert, key }) };
        this.#options = options;
        this.#dispatcher = new Agent({ connect, headersTimeout: CHANGE_WITHIN_MS, allowH2: false });
    }
    async findLeader(untilMs = this.#findDeadline(), signal) {
        const ask = async (controller) => {
            const url = controller.replace(/\/$/, "");
            const options = { dispatcher: this.#dispatcher, signal: AbortSignal.timeout(ASK_LEADER_MS) };
            const answer = await fetch(`${url}/leader`, options).catch((error) => {
                throw new Error(`${url}: ${describeFailure(error)}`);
            });
            await answer.body?.cancel();
            if (!answer.ok)
                throw new Error(`${url} does not lead`);
            return url;
        };
        for (;;) {
            try {
                return await Promise.any(this.#options.controllers.map(ask));
            }
            catch (error) {
                const reasons = error.errors.map(({ message }) => message).join("; ");
                if (Date.now() >= untilMs)
                    throw new MusterApiError("no-leader", `no controller leads: ${reasons}`);
            }
            await sleep(AGAIN_MS, undefined, { signal });
        }
    }
    async send(path, init = {}) {
        const headers = new Headers(init.headers);
        const { method = "GET", signal: given } = init;
        const signal = given ?? undefined;
        const isRepeatable = method === "GET" || headers.has("idempotency-key") || path.endsWith("/plans");
        let untilMs;
        for (;;) {
            const leader = await this.findLeader(untilMs, signal);
            const { token } = this.#options;
            if (token)
                headers.set("authorization", `Bearer ${typeof token === "string" ? token : await token()}`);
            const answer = await this.#sendOnce(leader + path, { ...init, headers: [...headers] }).catch(describeFailure);
            signal?.throwIfAborted();
            if (typeof answer !== "string" && answer.ok)
                return answer;
            const status = typeof answer === "string" ? undefined : answer.status;
            const mayRepeat = status === MISDIRECTED || (isRepeatable && (!status || UNAVAILABLE.includes(status)));
            untilMs ??= this.#findDeadline();
            if (!mayRepeat || Date.now() >= untilMs)
                throw await explain(answer, `${method} ${leader}${path}`);
            await sleep(AGAIN_MS, undefined, { signal });
        }
    }
    #findDeadline() {
        return Date.now() + (this.#options.leaderWithinMs ?? LEADER_WITHIN_MS);
    }
    /** Reads all of the answer, so that a connection that breaks halfway counts as a lost answer. Only a stream of events stays open. */
    async #sendOnce(url, init) {
        const isStream = new URL(url).pathname.endsWith("/events");
        const late = isStream ? [] : [AbortSignal.timeout(init.method === "GET" ? READ_WITHIN_MS : CHANGE_WITHIN_MS)];
        const signal = AbortSignal.any([...late, ...(init.signal ? [init.signal] : [])]);
        const answer = await fetch(url, { ...init, signal, redirect: "manual", dispatcher: this.#dispatcher });
        const body = isStream ? answer.body : await answer.arrayBuffer();
        return new Response(body, { status: answer.status, headers: [...answer.headers] });
    }
}
const describeFailure = (error) => error instanceof Error && error.cause ? describeFailure(error.cause) : String(error.message ?? error);
async function explain(answer, request) {
    if (typeof answer === "string")
        return new MusterApiError("answer-lost", `${request} got no answer: ${answer}`);
    if (!answer.headers.get("content-type")?.includes("problem+json"))
        return new MusterApiError("answer-lost", `${request} got the status ${answer.status}, and not from Muster`);
    const problem = (await answer.json());
    return new MusterApiError(problem.code, `${problem.detail.replace(/\.$/, "")}. ${problem.remedy}`, problem);
}
