/** The plan of a run, or of a job with its steps: the same for whoever starts it and whoever approves it. */

import type { ComponentChildren } from "preact";
import { between, took } from "../../../shared/duration-text.ts";
import { describeEstimate, isTelling } from "../../../shared/estimate-text.ts";
import {
  describePlaces,
  explainArguments,
  formatNumbers,
  listTurns,
  nameWithoutNode,
  SOAK_ACTION,
  type Turn,
} from "../../../shared/plan-text.ts";
import { formatArgv, formatCount } from "../../../shared/text.ts";
import { showSteps } from "../../../shared/wire/shown-states.ts";
import type { OrderPlan, Plan, PlannedPhase } from "../messages.ts";
import { fullStop, nameSome, nameStep, timeOfDay } from "../parts/sentence.ts";
import { PatchPlan } from "../patch/patch-plan.tsx";
import { groupParts } from "../run/group-parts.ts";

export const listPlans = (made: Plan | OrderPlan): readonly Plan[] => ("plans" in made ? made.plans : [made]);

export const isRefused = (made: Plan | OrderPlan): boolean => listPlans(made).some(({ refused }) => refused.length > 0);

/** A longer list begins folded. */
const MAX_STEPS = 40;
const MAX_CLUSTERS = 5;
const MAX_WARNINGS = 4;

const FORECAST_TONES: Readonly<Record<string, string>> = { fits: "good", "does-not-fit": "bad" };

interface PlanViewProps {
  readonly made: Plan | OrderPlan;
  readonly refusals: (plan: Plan) => ComponentChildren;
}

export function PlanView({ made, refusals }: PlanViewProps) {
  if (!("plans" in made))
    return (
      <>
        <PlanSummary plan={made} hasEstimate />
        {isRefused(made) && refusals(made)}
        <PlanTable plan={made} />
      </>
    );
  const accepted = made.plans.filter((plan) => !isRefused(plan));
  const isFolded = accepted.length > MAX_CLUSTERS;
  const showPlan = (plan: Plan) => (
    <section key={plan.cluster} aria-label={`Plan of ${plan.cluster}`}>
      <h2>{plan.cluster}</h2>
      <PlanSummary plan={plan} hasEstimate={!made.estimate} />
      {isRefused(plan) && refusals(plan)}
      <details class="options">
        <summary>Commands and checks in {plan.cluster}</summary>
        <PlanTable plan={plan} />
      </details>
    </section>
  );
  return (
    <>
      <TimeToBook made={made} />
      {made.warnings.map((text) => (
        <p
          key={text}
          class={`note ${(text === made.deadline?.sentence && FORECAST_TONES[made.deadline.verdict]) || "warn"}`}
        >
          {text}
        </p>
      ))}
      {made.plans.filter(isRefused).map(showPlan)}
      {isFolded && <SharedWarnings plans={accepted} />}
      {made.verb === "patch" && made.steps.length > 0 && <PatchPlan steps={showSteps(made)} />}
      {isFolded ? (
        <details class="options">
          <summary>Plans of {accepted.length} clusters</summary>
          {accepted.map(showPlan)}
        </details>
      ) : (
        accepted.map(showPlan)
      )}
      {made.verb !== "patch" && <PlannedSteps steps={made.steps} />}
    </>
  );
}

function TimeToBook({ made }: Pick<PlanViewProps, "made">) {
  return made.estimate && !isRefused(made) ? <p>{describeEstimate(made.estimate)}</p> : null;
}

/** Folding the plans must not hide what users will lose. Those that concern the most clusters come first. */
function SharedWarnings({ plans }: { readonly plans: readonly Plan[] }) {
  const warnings = plans.flatMap(({ cluster, warnings: texts }) => texts.map((text) => ({ cluster, text })));
  const notes = [...Map.groupBy(warnings, ({ text }) => text)]
    .map(([text, where]) => ({ text, clusters: where.map(({ cluster }) => cluster) }))
    .sort((a, b) => b.clusters.length - a.clusters.length)
    .map(({ text, clusters }) => (
      <p key={text} class="note warn">
        <strong>{nameSome(clusters, "clusters")}:</strong> {text}
      </p>
    ));
  return (
    <>
      {notes.slice(0, MAX_WARNINGS)}
      {notes.length > MAX_WARNINGS && (
        <details class="note warn">
          <summary>More warnings ({notes.length - MAX_WARNINGS})</summary>
          {notes.slice(MAX_WARNINGS)}
        </details>
      )}
    </>
  );
}

function PlannedSteps({ steps }: Pick<OrderPlan, "steps">) {
  return (
    <details class="options" open={steps.length <= MAX_STEPS}>
      <summary>Steps ({steps.length})</summary>
      <ol class="plan brief">
        {[...steps.entries()].map(([index, step]) => (
          <li key={index}>
            <span class="phase-name">{nameStep(step)}</span> <code>{step.argv.join(" ")}</code>{" "}
            {step.verb === "power-off" && step.argv.length === 0 && "(its power is not switched) "}
            <span class="dim">
              {step.after.length > 0 && `after step ${step.after.map((one) => one + 1).join(", ")}`}
            </span>
          </li>
        ))}
      </ol>
    </details>
  );
}

/** The top of a plan: how long it takes, what users will lose, and which agents answered. */
function PlanSummary({ plan, hasEstimate }: { readonly plan: Plan; readonly hasEstimate: boolean }) {
  const { title, nodes, usual, warnings, unchecked, rollCall, notes, bindings, madeMs } = plan;
  const hosts = new Set(nodes.map(({ host }) => host)).size;
  const shown = warnings.filter((text) => !unchecked.includes(text));
  const usually =
    usual && !isTelling(plan.estimate)
      ? `Earlier runs took ${between(usual.lowMs, usual.highMs)}, and the last one took ${took(usual.lastMs)}.`
      : "";
  return (
    <>
      <p class="about">
        {title} · {formatCount(nodes.length, "node")} on {formatCount(hosts, "host")} · checked at {timeOfDay(madeMs)}
      </p>
      {hasEstimate && (usually ? <p>{usually}</p> : <TimeToBook made={plan} />)}
      {shown.map((text) => (
        <p key={text} class="note warn">
          {text}
        </p>
      ))}
      {unchecked.length > 0 && (
        <details class="note warn">
          <summary>{formatCount(unchecked.length, "check")} could not be made</summary>
          {unchecked.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </details>
      )}
      <dl class="facts">
        <div>
          <dt>Roll call</dt>
          <dd>{rollCall.join(" · ")}</dd>
        </div>
        {bindings.map(({ name, title: called, node, detail, standing, by }) => (
          <div key={name}>
            <dt>{called || name}</dt>
            <dd>
              {[node || "?", detail, standing].filter(Boolean).join(" · ")}
              {by.length > 1 && ` (${by.join(" and ")} agree)`}
            </dd>
          </div>
        ))}
        {notes.length > 0 && (
          <div>
            <dt>Notes</dt>
            <dd>
              {notes.map((text) => (
                <div key={text}>{text}</div>
              ))}
            </dd>
          </div>
        )}
      </dl>
    </>
  );
}

/** More names than this are counted. */
const MAX_NAMED = 12;

/** The phases in order: which nodes, what is run there, and what must be seen before the next. */
function PlanTable({ plan }: { readonly plan: Plan }) {
  const parts = groupParts(plan.phases);
  const numbered = plan.phases.map((phase, number) => ({ phase, number }));
  return (
    <section aria-label={`Phases of ${plan.cluster}`}>
      {parts.map((part) => (
        <div key={part.title}>
          <h2>{parts.length > 1 ? <span class="verb">{part.title}</span> : "What happens, in this order"}</h2>
          <ol class="plan">
            {listTurns(
              numbered.filter(({ phase }) => part.phases.includes(phase) && phase.action !== "check-roll-call"),
              SOAK_ACTION,
            ).flatMap((turn) =>
              turn.repeats
                ? [<RepeatedTurn key={turn.steps[0]?.number} turn={turn} first={turn.repeats} />]
                : turn.steps.map((step) => <PlannedRow key={step.number} {...step} />),
            )}
          </ol>
        </div>
      ))}
      {explainArguments(plan.phases.flatMap(({ does }) => does)).map((text) => (
        <p key={text} class="dim">
          {text}
        </p>
      ))}
    </section>
  );
}

interface NumberedPhase {
  readonly phase: PlannedPhase;
  readonly number: number;
}

const nameNodes = (names: readonly string[]): string =>
  names.length > MAX_NAMED ? `${names.length} nodes` : names.join(", ");

/** A node of a roll whose steps were explained for an earlier one. */
function RepeatedTurn({ turn, first }: { readonly turn: Turn<NumberedPhase>; readonly first: Turn<NumberedPhase> }) {
  return (
    <li value={turn.steps[0]?.number}>
      <p class="phase-name">
        {turn.node}
        <span class="dim">
          : the same as for {first.node} in {formatNumbers(first.steps)}
        </span>
      </p>
      {turn.steps.map(({ phase, number }) => (
        <Commands key={number} does={phase.does} />
      ))}
    </li>
  );
}

/** Each command line once, with where it runs. */
function Commands({ does }: Pick<PlannedPhase, "does">) {
  const byLine = Map.groupBy(does, ({ argv, user, each }) => JSON.stringify([argv, user, each]));
  const lines = [...byLine].map(([key, same]) => {
    const { argv = [], user = "", each = [] } = same[0] ?? {};
    return (
      <p key={key}>
        <code>{formatArgv(argv)}</code>{" "}
        <span class="dim">
          {user !== "" && `as ${user} `}
          {each.length > 0 && `for ${each.join(", ")} `}
          on {describePlaces(same, nameNodes)}
        </span>
      </p>
    );
  });
  return (
    <>
      {lines.slice(0, MAX_NAMED)}
      {lines.length > MAX_NAMED && (
        <details>
          <summary>More commands ({lines.length - MAX_NAMED})</summary>
          {lines.slice(MAX_NAMED)}
        </details>
      )}
    </>
  );
}

function PlannedRow({ phase, number }: NumberedPhase) {
  const { nodes, already, gate, does, mode, atOnce } = phase;
  const named = nameNodes(nodes);
  const together = atOnce && atOnce < nodes.length ? ` (${atOnce} at once)` : " (all together)";
  const how = nodes.length > 1 ? (mode === "parallel" ? together : " (one at a time)") : "";
  return (
    <li value={number}>
      <p class="phase-name">
        {nodes.length > 0 ? nameWithoutNode(phase) : phase.name}
        <span class="dim">
          {": "}
          {named || "nothing to do"}
          {how}
        </span>
      </p>
      <Commands does={does} />
      {phase.proxySteps.length > 0 && <p class="dim">Proxies: {phase.proxySteps.join("; then ")}</p>}
      {already.length > 0 && <p class="dim">Already done: {already.join(", ")}</p>}
      {gate && (
        <p class="gate">
          Done when: {fullStop(gate.condition)} {gate.why !== "" && <span class="dim">Why: {fullStop(gate.why)}</span>}
        </p>
      )}
    </li>
  );
}
