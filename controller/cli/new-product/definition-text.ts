/**
 * The definition that `muster product new` writes: what was answered, as YAML with the reason for each part. Pure.
 */
import { capitalize } from "../../../shared/text.ts";
import type { Answers } from "./answers.ts";
import { conditionsText } from "./conditions-text.ts";
import { proceduresText } from "./procedures-text.ts";
import { flow, isFolder, isWellByRole, probeText, sees } from "./yaml-text.ts";

/** `file`: where it will lie, for the commands in its first lines. */
export function definitionText(answers: Answers, file: string): string {
  const parts = [
    header(answers, file),
    optionsText(answers),
    actionsText(answers),
    probesText(answers),
    valuesText(answers),
    conditionsText(answers),
    bindingText(answers),
    "unit" in answers.service ? CHECKS : "",
    proceduresText(answers),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

const CHECKS =
  "checks:\n  can-start: {} # the unit is installed and not masked. Add your own: docs/definitions/rules.md";

const PRESET =
  "\npresets: [systemd] # starts, stops and reads the unit, and has clauses such as unit-active: docs/definitions/README.md";

const header = (
  { product, service }: Answers,
  file: string,
) => `# How Muster brings ${product} down and up. \`muster product new\` wrote it from your answers; from here on it is yours.
#   muster product test ${file}     on a host of it: what each probe sees, and what the conditions make of it
#   muster check ${file}            every error, with its line
# What each key means, and what else there is: docs/definitions/README.md
format: 2
product: ${product}
title: ${flow(capitalize(product))}
source: "[inferred]" # better: the page of its manual that gives the order${"unit" in service ? PRESET : ""}

roles:
  member: { min: 1, title: Member }`;

/** A unit that has the node's own values in its name cannot be an option. */
const unitOf = ({ service }: Answers) =>
  !("unit" in service) ? null : service.unit.includes("{") ? service.unit : "{unit}";

function optionsText(answers: Answers): string {
  const { service, port, user } = answers;
  const runsAs = "unit" in service ? user : service.user;
  return [
    "# What may differ from cluster to cluster: a cluster file sets it under `options`. {port} stands for it wherever a command is written.",
    "options:",
    ...("unit" in service
      ? [
          `  unit: { default: ${unitOf(answers) === "{unit}" ? `${flow(service.unit)} }` : '"" } # not used: each node has a unit of its own'}`,
        ]
      : isFolder(service.processes)
        ? [
            `  folder: { type: path, default: ${flow(service.processes)}, decidedBy: host, why: "contains its programs" }`,
          ]
        : []),
    ...(runsAs === null
      ? []
      : [`  user: { type: user, default: ${flow(runsAs)}, decidedBy: host, why: "runs its commands" }`]),
    `  port: { type: port, default: ${port}, why: "its clients use it" }`,
    '  othersWithin: { type: duration, default: 10m, why: "how long a roll waits before each node for the others" }',
  ].join("\n");
}

function actionsText(answers: Answers): string {
  const { service } = answers;
  const command = (verb: "start" | "stop") =>
    "unit" in service
      ? `    run: ["{systemctl}", ${verb}, ${flow(unitOf(answers))}]`
      : `    run: ${flow(service[verb])}\n    user: "{user}"`;
  if (unitOf(answers) === "{unit}")
    return `# An exit code proves nothing: after each command Muster waits until the node is \`up\` or \`stopped\`.
actions:
  start: { expected: 5m } # then Muster says that it takes long; nothing is ever killed
  stop: { expected: 5m }`;
  return `# An exit code proves nothing: after each command Muster waits until a probe shows \`goal\`. A node that shows it already gets no command, and
# one that shows \`underway\` is waited for.
actions:
  start:
${command("start")}
    goal: up
    underway: coming-up
    expected: 5m # then Muster says that it takes long; nothing is ever killed
  stop:
${command("stop")}
    goal: stopped
    underway: stopping
    expected: 5m`;
}

function probesText(answers: Answers): string {
  const { service, well, leads, keeper } = answers;
  return [
    "# What an agent looks at on its own host. Probes only read. One that fails, or is late, is unknown: neither up nor down.",
    "probes:",
    "unit" in service
      ? `${unitOf(answers) === "{unit}" ? "" : `  unit: { unit: ${flow(unitOf(answers))} }\n`}  # Its server's name in ps, whoever started it. One in a container counts if it uses the port, or a folder that you add to \`data\`.
  processes: { processes: { named: [${flow(service.program)}], containers: { data: [], ports: ["{port}"] } } }`
      : isFolder(service.processes)
        ? `  # Clients and tools are not the server: add yours to \`except\`. A process in a container counts if it uses the port or a folder of \`data\`.
  processes:
    processes:
      under: "{folder}"
      user: "{user}"
      except: ${flow(service.clients)}
      containers: { data: ["{folder}"], ports: ["{port}"] }`
        : `  # A line for each, with its pid and name. pgrep exits with 1 if there is none.
  processes:
    run: [/bin/sh, -c, 'pgrep -f -l -- "$PATTERN" || [ $? = 1 ]']
    env: { PATTERN: ${flow(service.processes)} }
    format: text
    within: 5s`,
    '  ports: { tcp: ["{port}"] } # on this host; more ports: ["{port}", "7001"]',
    ...(well && !isWellByRole(answers) ? [`  health: ${probeText(well, answers)}`] : []),
    ...(leads ? [`  role: ${probeText(leads, answers)}`] : []),
    ...(keeper
      ? [
          `  keeper: ${probeText({ ask: { run: keeper }, shows: "" }, answers)} # who leads, also while all nodes are stopped`,
        ]
      : []),
  ].join("\n");
}

/** Their command lines name a server's log or configuration. */
const READERS = [
  "tail",
  "less",
  "more",
  "grep",
  "watch",
  "journalctl",
  "vi",
  "vim",
  "view",
  "nano",
  "emacs",
  "ssh",
  "sudo",
];

/** `@servers`: "pid 12 db" for each process of a node without a unit. */
function writeProcesses(processes: string, clients: readonly string[]): string[] {
  const servers = isFolder(processes)
    ? [`  servers: 'processes.processes.map(p, "pid " + string(int(p.pid)) + " " + p.name)'`]
    : [
        `  clients: '${JSON.stringify([...clients, ...READERS])}' # not the server: add yours`,
        `  servers: 'processes.text.split("\\n").filter(l, l != "" && !(l.split(" ")[1] in @clients)).map(l, "pid " + l)'`,
      ];
  return [...servers, "  running: size(@servers)"];
}

function valuesText({ leads, service, keeper }: Answers): string {
  return [
    "# Expressions with a name: `@shut` stands for one wherever another is written. They are CEL (cel.dev).",
    "values:",
    `  open: 'ports.ports.exists(p, p.state == "unknown") ? unknown("a port gave no answer") : ports.ports.all(p, p.state == "open")'`,
    `  shut: 'ports.ports.exists(p, p.state == "open") ? false : ports.ports.all(p, p.state == "closed") || unknown("a port gave no answer")'`,
    ...("unit" in service ? [writeServers(service.unit)] : writeProcesses(service.processes, service.clients)),
    ...(keeper ? [NAMED] : []),
    // A leader that is not named any more is about to be made a copy.
    ...(leads ? [`  leads: ${flow(`${sees("role", leads)}${keeper ? " && node.name in @named" : ""}`)}`] : []),
  ].join("\n");
}

/** Other instances of a unit such as redis@{id} are other nodes. */
function writeServers(unit: string): string {
  const instances = unit.replace(/\.service$/, "").replace(/@.*/, "@{id}");
  if (!instances.includes("{")) return "  servers: processes.processes";
  const pattern = `^${instances.replaceAll(/\{\w+\}/g, ".+")}[.]service$`;
  return `  servers: 'processes.processes.filter(p, p.unit == unit.unit || has(p.inContainer) || !p.unit.matches("${pattern}"))' # not those of other instances`;
}

/** Compared with the whole cluster file, so that a name that fits no node never reads as "another one leads". */
const NAMED = `  # The node that the keeper names, by its name, host or member in the cluster file.
  named: 'keeper.text == "" ? unknown("nobody is named") : declared.filter(n, keeper.text.split("\\n")[0] in [n.name, n.host, n.member]).map(n, n.name)'`;

/** How the leader is found: by each node's own role, or by what remembers it. Pure. */
function bindingText(answers: Answers): string {
  const { type, leads, keeper, service } = answers;
  if (!leads) return "";
  if (keeper) return BY_KEEPER;
  // Where the cluster file gives `member`, that is the name that a listing is compared with.
  const listing = byRole(JSON.stringify(answers).includes("{member}") ? "node.member" : "node.name");
  return type === "primary" ? `${listing}\n${afterPowerLoss("unit" in service)}` : listing;
}

const byRole = (
  itself: string,
) => `# Who leads moves by itself, so it is seen and never written down. Each node tells only of itself: the one that leads lists itself.
bindings:
  leader:
    title: Leader
    among: [member]
    probe: role
    rows: '@leads ? [{"name": ${itself}}] : unknown("it does not lead")'
    match: [name]
    is: "true"`;

const BY_KEEPER = `# Who leads moves by itself, so it is seen and never written down. Every host must name the same node. An address in the place of a name: give
# each node of the cluster file its address as \`member\`.
bindings:
  leader:
    title: Leader
    among: [member]
    probe: keeper
    rows: 'keeper.text == "" ? unknown("nobody is named") : [{"name": keeper.text.split("\\n")[0]}]'
    match: [name]
    is: "true"`;

const afterPowerLoss = (
  hasUnit: boolean,
) => `    # After a loss of power nobody leads, and the node with the newest data must start first: from another one the newest rows would be lost.
    # Say how its files show how far a STOPPED node came, and a start chooses by itself. Until then it takes the leader that a finished stop
    # has written down, or asks for --leader NODE. In \`probes\`, a command that prints one number, higher where the data is newer:
    #   saved: { beats: false, askIf: { probe: ${hasUnit ? "unit, that: unit.mainPid == 0" : 'processes, that: "@running == 0"'} }, run: [/usr/bin/..., ...], format: number }
    # furthest:
    #   by: "[saved.number]"
    #   says: '"at " + string(saved.number)'`;
