/** What a node must show to be up, on its way, or stopped. Pure. */
import type { Answers } from "./answers.ts";
import { flow, isWellByRole, sees } from "./yaml-text.ts";

export const conditionsText = (answers: Answers): string =>
  [
    `# Each is yes, no or unknown. \`says\` and \`else\` are what people read: where it is true, and where it is not.
# What is up must stay up while other nodes are stopped and started: before each command Muster looks whether all that it finished still holds.
# So \`up\` says that THIS node runs well${answers.type === "primary" ? ", and `in-step` what it needs a leader for." : "."}
conditions:
${upText(answers)}`,
    ...(answers.type === "primary" ? [inStepText(answers)] : []),
    ...(answers.keeper ? [replacedText(answers)] : []),
    "unit" in answers.service ? unitConditions : processConditions,
  ].join("\n\n");

function upText(answers: Answers): string {
  const { well, service } = answers;
  const runs = "unit" in service ? UNIT_RUNS : PROCESSES_RUN;
  const probe = isWellByRole(answers) ? "role" : "health";
  const health = well
    ? `
      - that: ${flow(sees(probe, well))}
        says: '"well"'
        else: '"its health check fails"'`
    : "";
  return `  up:
    says: running, and clients can connect${well ? "; its health check passes" : ""}
    all:
${runs}
      - that: "@open"
        says: '"port open"'
        else: '"no client can connect yet"${"unit" in service ? "" : ' + @servers.map(one, ", " + one + " runs").join("")'}'${health}
${"unit" in service ? noUnitText(service.unit) : ""}    steady: { looks: 2${"unit" in service ? ", same: unit.mainPid" : ""} } # seen twice${"unit" in service ? ", of the same process" : ""}: one that starts and dies is not up`;
}

function inStepText({ leads, copyShows }: Answers): string {
  const follows = leads ? sees("role", { ...leads, shows: copyShows }) : "false";
  const todo = copyShows === "" ? " # better: what only a copy shows that has all that the leader wrote" : "";
  return `  in-step:
    says: leading, or a copy in sync with the leader
    all:
      - that: ${flow(`@leads || ${follows}`)}${todo}
        says: '"in sync"'
        else: '"not in sync with the leader"'`;
}

/** Only where something names the leader: else nothing tells a new one from an old one. */
const replacedText = ({ service }: Answers) => {
  const [down, says] =
    "unit" in service
      ? [
          'unit.active in ["inactive", "failed"] && unit.mainPid == 0 && size(@servers) == 0 && @shut',
          "unit down, port closed",
        ]
      : ['"@running == 0 && @shut"', "nothing runs, port closed"];
  return `  # A roll waits for this once the leader is stopped: an old leader that is back too early takes writes, and they are lost.
  replaced:
    says: ${says}; another node is named as the leader
    all:
      - that: ${down}
        says: '"${says}"'
        else: '"it still runs"'
      - that: size(declared) == 1 || size(@named) > 0 && !(node.name in @named)
        says: 'size(declared) == 1 ? "no other node could lead" : "the leader is now " + @named[0]'
        else: '"no other node is named as the leader: it is still " + keeper.text.split("\\n")[0]'
    steady: { looks: 2 }`;
};

const UNIT_RUNS = `      - unit-active
      - that: unit.mainPid > 0 || size(@servers) == 0
        else: '@servers.map(p, p.name + " runs as pid " + string(int(p.pid))).join(", ")'`;

/** The preset's clause names the option unit, which a unit of each node does not have. */
const noUnitText = (unit: string): string =>
  `    hopeless: [${unit.includes("{") ? OWN_UNIT_MISSING : "unit-missing"}] # waiting would not help: the run pauses at once\n`;

const OWN_UNIT_MISSING = `{ that: unit.loaded == "not-found", says: '"this host has no such unit"' }`;

const PROCESSES_RUN = `      - that: "@running > 0"
        says: 'string(int(@running)) + (@running == 1 ? " process" : " processes")'
        else: '"nothing runs"'`;

const PORTS_SHUT = `      - that: "@shut"
        says: '"port closed"'
        else: '"its port is still open"'
    steady: { looks: 2 } # what comes back by itself is not stopped`;

const unitConditions = `  stopped:
    says: unit down, port closed
    all:
      - unit-down
      - that: size(@servers) == 0
        else: '@servers.map(p, p.name + " runs as pid " + string(int(p.pid))).join(", ")'
${PORTS_SHUT}

rules:
  outside-unit:
    passes: '!(unit.active in ["inactive", "failed"]) || size(@servers) == 0 && @shut'
    unknown: pass
    says: '"runs outside its unit: " + (size(@servers) > 0 ? "pid " + string(int(@servers[0].pid)) : "its port is open")'
    passesWhen: that process was shut down by hand; systemctl would not stop it, and would start a second one

notes:
  unknown-program:
    verbs: [stop, restart, roll]
    once: true
    says: 'unit.active == "active" && size(@servers) == 0 ? ["runs no program that the probe processes names: correct the name, or only an open port shows a server outside its unit"] : []'`;

const processConditions = `  # \`underway\` of the start: something runs, and the rest is a matter of time. A second command would do nothing good.
  coming-up: { says: something runs, all: [{ that: "@running > 0" }] }
  # \`underway\` of the stop: clients cannot connect any more, and something still runs.
  stopping:
    says: on its way down
    all: [{ that: "@running > 0 && @shut" }]

  stopped:
    says: nothing runs, port closed
    all:
      - that: "@running == 0"
        says: '"0 processes"'
        else: '@servers.join(", ") + " left"'
${PORTS_SHUT}

# What \`muster status\` and plans call a node.
standing: { up: up, stopped: stopped }`;
