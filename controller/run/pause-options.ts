/** What a person can do about a paused run: each option with its exact command and its consequences. Pure. */
import type { Definition } from "../../shared/definition/schema.ts";
import { goOnCommand, turnBackCommand } from "./advice.ts";
import { isUnfinished } from "./decide/ongoing-work.ts";
import { isOnDeadHost } from "./model/evolve-host-dead.ts";
import { evolve } from "./model/evolve-run.ts";
import type { Run, Step } from "./model/run.ts";
import { getActingNode } from "./model/run.ts";
import type { RefusedNow } from "./model/run-events.ts";
import { listed } from "./model/truncate-evidence.ts";
import type { OperatorRequest } from "./operator-request.ts";
import { findFirstPhase, whyNotSkippable } from "./skippable.ts";

export interface Choice {
  readonly does: string;
  readonly command: string;
  /** The consequences of this option. */
  readonly follows: string;
  /** What the command asks of the controller; absent if it does something else, such as a capture. */
  readonly asks?: OperatorRequest["do"];
  /** For resume. */
  readonly accept?: string[];
  /** For retry and skip. */
  readonly node?: string;
  /** For host-dead. */
  readonly host?: string;
}

type Paused = Extract<Run["life"], { is: "paused" }>;

/** Empty unless the run is paused. If waiting cannot help, the contact that the definition names comes first. */
export function choicesOf(run: Run, definition: Definition): Choice[] {
  if (run.life.is !== "paused") return [];
  const choices = ownChoices(run, run.life, definition);
  const { support } = definition;
  const lost = run.life.rule === "hopeless" || run.life.rule === "stalled";
  return lost && support !== undefined ? [call(run, support), ...choices] : choices;
}

function ownChoices(run: Run, { rule, node, refusal }: Paused, definition: Definition): Choice[] {
  if (refusal)
    return [
      goOnOnce(run, refusal),
      ...(refusal.override ? [regardless(run, refusal.override, refusal.risk)] : []),
      abort(run),
    ];
  if (rule === "roles-changed") return [acceptRoles(run), abort(run)];
  if (rule === "journal-behind") return [abort(run)];
  const remedies = remediesOf(run);
  if (rule === "asked")
    return [{ ...goOn(run), does: "resume", follows: "every node is checked first" }, ...remedies, abort(run)];
  if (rule === "resume-gap" || rule === "changed") return [goOn(run), ...remedies, abort(run)];
  const may = run.phases.some((phase) => phase.state === "begun" && phase.plan.waivable?.includes(rule));
  const step = node === null ? undefined : run.phases.find((p) => p.state === "begun")?.steps.get(node);
  const settled = node !== null && step?.is === "ended" && step.ended.outcome !== "unknown";
  const known = node !== null && (step !== undefined || run.achieved.has(node) || isOnDeadHost(run, node));
  const reached = known && step?.is !== "open";
  const maySkip = reached && whyNotSkippable(run, node, definition) === null;
  if (rule === "host-dead") return [...(node === null ? [goOn(run)] : maySkip ? [skip(run, node)] : []), abort(run)];
  if (rule === "held") return [goOn(run), ...remedies, abort(run)];
  return [
    goOn(run),
    ...remedies,
    ...(may ? [waive(run, rule)] : []),
    ...(settled ? [retry(run, node)] : []),
    ...(maySkip ? [skip(run, node)] : []),
    ...silentHosts(run, rule, node).map(hostIsDead),
    abort(run),
  ];
}

/** Offered at every pause: what holds up a node can be ended, if it was listed before the node's command. */
function remediesOf(run: Run): Choice[] {
  const phase = run.phases.find(({ state }) => state === "begun");
  const held = phase?.plan.held;
  const isHeld = [...(phase?.held ?? [])].some(([node, holders]) => holders.length > 0 && isUnfinished(run, node));
  return held && isHeld ? Object.keys(held.remedies).map((how) => remedy(run, held.option, how)) : [];
}

/** The support bundle: the output of every probe on every node, in one file. */
const call = ({ cluster }: Run, support: string): Choice => ({
  does: `contact ${support}, and send them a capture`,
  command: `muster capture ${cluster.name} --to ${cluster.name}-support.yaml`,
  follows: "changes nothing: saves what each probe prints on each node",
});

const goOn = (run: Run): Choice => ({
  does: "check again, and continue if the problem is gone",
  command: `muster resume ${run.id}`,
  asks: "resume",
  follows: "every node is checked first; otherwise the run pauses again",
});

const goOnOnce = (run: Run, { passesWhen }: RefusedNow): Choice => ({
  does: `continue once ${passesWhen}`,
  command: `muster resume ${run.id}`,
  asks: "resume",
  follows: "it is checked again first; if it still does not hold, the run pauses again",
});

const regardless = (run: Run, override: string, risk?: string): Choice => ({
  does: "continue anyway, for the rest of the run",
  command: `muster resume ${run.id} --accept ${override}`,
  asks: "resume",
  accept: [override],
  follows: `${risk ?? "the rule is not checked any more"}; recorded with your name`,
});

const waive = (run: Run, rule: string): Choice => ({
  does: "continue anyway, for the rest of the run",
  command: `muster resume ${run.id} --accept ${rule}`,
  asks: "resume",
  accept: [rule],
  follows: "the requirement is not checked any more; recorded with your name",
});

const remedy = (run: Run, option: string, how: string): Choice => ({
  does: `${how} the blocking work that started before the command, one item at a time`,
  command: `muster resume ${run.id} --accept ${option}=${how}`,
  asks: "resume",
  accept: [`${option}=${how}`],
  follows: "each item is logged first; its work is lost",
});

const retry = (run: Run, node: string): Choice => ({
  does: `run the command on ${node} again`,
  command: `muster retry ${run.id} ${node}`,
  asks: "retry",
  node,
  follows: `${node} is checked first; if it has reached the target state, nothing is run`,
});

const skip = (run: Run, node: string): Choice => ({
  does: `continue without ${node}, with a reason`,
  command: `muster skip ${run.id} ${node} --reason "..."`,
  asks: "skip",
  node,
  follows: `${node} is not checked any more, and the run ends with it not verified${findFirstPhase(run, node) ? `. If another node takes the lead, the last writes of ${node} are lost` : ""}`,
});

/** Hosts that a pause waits for. Dead ones never answer. */
function silentHosts(run: Run, rule: string, node: string | null): string[] {
  const open = [...run.open.values()].filter((command) =>
    rule === "unsettled" ? command.unsettled : command.node === node,
  );
  const about = rule === "unsettled" || rule === "deadline" ? open.map(({ id }) => getActingNode(id)) : [node];
  const waits = rule === "unsettled" || rule === "deadline" || rule === "unseen" || rule === "command-unknown";
  if (!waits) return [];
  return [...new Set(run.cluster.nodes.flatMap(({ name, host }) => (about.includes(name) ? [host] : [])))];
}

const hostIsDead = (host: string): Choice => ({
  does: `declare ${host} dead; only if you know that nothing runs there any more`,
  command: `muster host dead ${host} --reason "..."`,
  asks: "host-dead",
  host,
  follows: "its open commands end with an unknown result, and this run leaves its nodes alone",
});

function abort(run: Run): Choice {
  const turnsBack = turnBackCommand(run);
  const back = turnsBack === null ? "" : `; ${turnsBack} reverses it`;
  const begun = begunOn(run);
  const goesOn = begun.length === 0 ? "" : `, and what was started on ${listed(begun)} continues there`;
  return {
    does: "end the run here",
    command: `muster abort ${run.id}`,
    asks: "abort",
    follows: `running commands finish, the lock is released, nothing is undone${goesOn}. Then ${goOnCommand(run)} continues from the current state${back}`,
  };
}

/** Nodes whose command succeeded, but whose work is not finished. */
function begunOn(run: Run): string[] {
  const steps = run.phases.find(({ state }) => state === "begun")?.steps ?? new Map<string, Step>();
  return [...steps].flatMap(([node, step]) =>
    step.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0 ? [node] : [],
  );
}

function acceptRoles(run: Run): Choice {
  const accepted = evolve(run, {
    type: "resumed",
    who: "",
    accept: ["roles-changed"],
    token: run.floor,
    atMs: run.lastAtMs,
  });
  const ahead = accepted.phases
    .filter((phase) => phase.state !== "done" && phase.plan.kind === "act")
    .map((phase) => [...phase.plan.nodes, ...phase.plan.already])
    .filter((nodes) => nodes.length > 0);
  const seen = run.seenInstead;
  const remembers = run.phases.some((phase) => phase.plan.remembers === seen?.binding && phase.state !== "done");
  const now = [seen?.node ?? "", seen?.detail ?? ""].filter((part) => part !== "").join(", ");
  return {
    does: `continue with the current roles: ${ahead.map(listed).join(", then ")}`,
    command: `muster resume ${run.id} --accept roles-changed`,
    asks: "resume",
    accept: ["roles-changed"],
    follows: remembers
      ? `${now} is then remembered for the next start`
      : `${now} is then taken for ${seen?.binding ?? "it"}`,
  };
}
