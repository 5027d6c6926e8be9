/** The order of a stop, a start and a roll, and what must hold of the other nodes. Pure. */
import type { Answers } from "./answers.ts";
import type { ClusterType } from "./questions.ts";

export const proceduresText = ({ type, service, keeper }: Answers): string =>
  `${requirements(type === "primary" ? "in-step" : "up")}

# \`muster discover\` finds its hosts by this.
discover: { member: ${"unit" in service ? 'unit.loaded == "loaded"' : '"@running > 0"'} }

# What \`muster stop\`, \`start\`, \`restart\` and \`roll\` do. After a roll call, a phase begins once everything before it was seen to be done.
# It is for all nodes, unless it has \`on\`.
procedures:
  stop:
    warns: ["All reads and writes fail until the next start."]
    phases:
${STOP[type]}
  start:
    adopts: true # nodes that came up by themselves at boot are welcome
    phases:
${START[type]}
  restart: { parts: [stop, start] }
  roll: # one node after the other; the cluster goes on working
    each: { on: all${type === "peers" ? "" : ", last: leader"} }
    phases:
${type === "peers" ? ROLL_STOP : rollLeaderLast(keeper !== null)}
      - phase: Start
        do: start
        meanwhile: [others-serve]
        within: 10m
        why: "the next node may stop only when this one is back"`;

const requirements = (
  show: string,
) => `# What must be true of several nodes together. Phases name them: \`requires\` before each command, \`meanwhile\` while it runs.
# These three names say how many: a majority, all others, one other. A person may decide otherwise: --override member-floor
requirements:
  member-floor:
    of: { roles: [member] }
    show: up
    says: a majority of the declared nodes up without it
    passesWhen: enough other nodes are up
  others-up:
    of: { roles: [member] }
    show: ${show}
    says: every other node ${show === "up" ? "up" : "in sync with the leader"}
    passesWhen: every other node is ${show === "up" ? "up" : "in sync"}
  others-serve:
    of: { roles: [member] }
    show: up
    says: another node that is up
    passesWhen: one of the others is up`;

const STOP_ALL = `      - phase: Nodes
        do: stop
        mode: parallel
        within: 10m`;

const STOP: Readonly<Record<ClusterType, string>> = {
  quorum: `${STOP_ALL}
        why: "without a majority nothing works: what was acknowledged is on the disks of a majority"`,
  primary: `      - phase: Copies
        on: { isNot: leader }
        do: stop
        within: 10m
        why: "a leader that stops first could hand over to a copy that is about to be stopped"
      - phase: Leader
        on: { is: leader }
        do: stop
        within: 10m
        remembers: leader # the next start begins with it
        why: "it takes writes until it stops: the copies may lack the last ones"`,
  peers: `      - phase: Nodes
        do: stop
        within: 10m
        why: "one by one"`,
};

const START_ALL = `      - phase: Nodes
        do: start
        mode: parallel
        within: 10m`;

const START: Readonly<Record<ClusterType, string>> = {
  quorum: `${START_ALL}
        why: "one by one would wait for ever: the first is healthy only once a majority runs"`,
  primary: `      - phase: Leader
        on: { is: leader }
        do: start
        within: 10m
        why: "first, because the others copy from it"
      - phase: Copies
        on: { isNot: leader }
        do: start
        mode: parallel
        within: 10m
        why: "replicas need a running leader to follow"
      - phase: In step
        do: check-copies # changes nothing
        until: in-step
        within: 30m
        why: "until then nobody could take over"`,
  peers: `${START_ALL}
        why: "none needs another"`,
};

const BEFORE_STOP = `        do: stop
        requires: [member-floor, others-up]
        meanwhile: [others-serve]
        within: 10m`;

const ROLL_STOP = `      - phase: Stop
${BEFORE_STOP}
        why: "the others keep working"`;

const rollLeaderLast = (hasKeeper: boolean) => `      - phase: Stop
        on: { isNot: leader }
${BEFORE_STOP}
        why: "the leader and the others keep working"
      - phase: Stop the leader
        on: { is: leader }
${BEFORE_STOP}${hasKeeper ? "\n        until: replaced # else it comes back as a second leader" : ""}
        why: "the leader goes last, so that the leadership moves only once"`;
