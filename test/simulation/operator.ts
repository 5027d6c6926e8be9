import type { Plan } from "../../controller/cluster/plan/plan-types.ts";
import type { RunSummary } from "../../controller/cluster/run/earlier/summarize-run.ts";
import type { OperatorRequest } from "../../controller/cluster/run/operator-request.ts";
import { choicesOf } from "../../controller/cluster/run/pause-options.ts";
import type { RunRecord } from "../../controller/runtime/run-requests.ts";
import type { Orchestrator } from "../../controller/server/orchestrator.ts";
import { MusterError } from "../../shared/errors.ts";
import { describeError } from "../../shared/text.ts";
import { readVerb } from "../../shared/verbs.ts";
import type { Dice } from "./kernel/dice.ts";
import type { Stage } from "./stage.ts";

const WHO = "a person of the storm";
/** The CLI's timeout for one call. */
const CALL_MS = 60_000;

export type Answer<T> =
  | { readonly is: "done"; readonly value: T }
  | { readonly is: "refused"; readonly error: unknown }
  | { readonly is: "unheard" };

export class Operator {
  /** Choices already tried for a pause that keeps returning. */
  #stuck: { key: string; tried: Set<string> } = { key: "", tried: new Set() };
  readonly #stage: Stage;
  readonly #dice: Dice;

  constructor(stage: Stage, dice: Dice) {
    this.#stage = stage;
    this.#dice = dice;
  }

  /** The open or last run, according to the leader. */
  get run(): RunSummary | null {
    return this.#stage.leader?.office?.runs(this.#stage.scene.cluster)[0] ?? null;
  }

  /** The open run. */
  get open(): RunRecord | null {
    return this.#stage.leader?.office?.openRuns(this.#stage.scene.cluster)[0] ?? null;
  }

  get sentence(): string {
    const status = this.run?.status;
    return this.open?.sentence ?? (status?.is === "ended" ? status.verdict : "nobody leads");
  }

  async apply(text: string): Promise<Answer<unknown>> {
    return await this.#ask("apply", (orchestrator) => orchestrator.apply("cluster.yaml", text, WHO));
  }

  async start(
    verb: string,
    leader: string | null,
    overrides: readonly string[] = [],
    mode?: string,
  ): Promise<Answer<Plan>> {
    const { cluster } = this.#stage.scene;
    const options = { overrides, without: [], leader, ...(mode && { [mode]: true }) };
    const request = {
      cluster,
      verb: readVerb(verb),
      options,
      pin: "",
      who: WHO,
      reason: "the storm",
      ticket: "",
      onPause: "ask" as const,
    };
    return await this.#ask(`start ${verb}`, async (orchestrator) => (await orchestrator.start(request)).plan);
  }

  async ask(ask: OperatorRequest): Promise<Answer<unknown>> {
    return await this.#ask("node" in ask ? `${ask.do} ${ask.node}` : ask.do, (orchestrator) =>
      orchestrator.request(this.#stage.scene.cluster, ask),
    );
  }

  /**
   * Follows one of the listed choices of a paused run. `wisely`: the one that a reader would take first, and an abort only as a last
   * resort.
   */
  async choose(wisely: boolean, tried: number): Promise<void> {
    const run = this.open?.run;
    if (run?.status.is !== "paused") return;
    const { rule, node: about } = run.status;
    const listed = choicesOf(run, this.#stage.model.definition).map(({ command }) => command.split(" ").slice(1));
    // These people do not know better than a gate.
    const all = listed.filter(
      ([does = "", , , word = ""]) => ["resume", "retry", "skip"].includes(does) && !word.startsWith("gate:"),
    );
    // A reader does not repeat what has just failed if there are other choices.
    const key = `${rule} ${about}`;
    if (this.#stuck.key !== key) this.#stuck = { key, tried: new Set() };
    const untried = all.filter((words) => !this.#stuck.tried.has(words.join(" ")));
    const open = wisely && untried.length > 0 ? untried : all;
    const retry = wisely && this.#dice.chance(0.5) ? open.find(([does]) => does === "retry") : undefined;
    const picked = retry ?? (wisely && this.#dice.chance(0.9) ? open[0] : open.length > 0 && this.#dice.pick(open));
    const words = tried > PATIENT_ROUNDS || !picked ? ["abort"] : picked;
    this.#stuck.tried.add(words.join(" "));
    const [does = "", , node = ""] = words;
    const answer = await this.ask(askOf(words));
    const refusedFlatly =
      answer.is === "refused" && answer.error instanceof MusterError && answer.error.code === "wrong-run-state";
    if (refusedFlatly && this.open?.run.events === run.events)
      this.#stage.witness.fault(
        `remedy: ${rule} lists ${does} ${node}, and it was refused: ${(answer.error as Error).message}`,
      );
  }

  async #ask<T>(what: string, work: (orchestrator: Orchestrator) => Promise<T>): Promise<Answer<T>> {
    const { clock } = this.#stage;
    const leader = this.#stage.leader;
    if (!leader?.office) return { is: "unheard" };
    let answer: Answer<T> | null = null;
    work(leader.office).then(
      (value) => {
        answer = { is: "done", value };
      },
      (error: unknown) => {
        answer = { is: "refused", error };
      },
    );
    const { process } = leader;
    await clock.until(() => answer !== null || !process.alive, CALL_MS);
    const told: Answer<T> = answer ?? { is: "unheard" };
    const { error } = told as { error?: unknown };
    this.#stage.say(`${what}: ${told.is}${error ? ` (${describeError(error)})` : ""}`);
    if (error && !(error instanceof MusterError))
      this.#stage.witness.fault(`${what} failed: ${error instanceof Error ? error.stack : error}`);
    return told;
  }
}

/** After this many rounds somebody gives up; an abort must work. */
const PATIENT_ROUNDS = 20;

/** Parsed like the CLI parses the listed command. */
function askOf([does, , node = "", value = ""]: readonly string[]): OperatorRequest {
  switch (does) {
    case "skip":
      return { do: "skip", who: WHO, node, reason: "the storm" };
    case "retry":
      return { do: "retry", who: WHO, node };
    case "abort":
      return { do: "abort", who: WHO, reason: "enough" };
    default:
      return { do: "resume", who: WHO, accept: node === "--override" ? [value] : [] };
  }
}
