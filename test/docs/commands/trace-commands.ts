/** Follows the calls of a function through the source, and lists every command and statement that it can reach. */
import { quoted } from "../../../controller/cluster/plan/runbook/typed-command.ts";
import { read } from "../../architecture/source-files.ts";
import {
  bindArguments,
  declareAll,
  findName,
  findProperty,
  isFunction,
  listBranches,
  listChildren,
  loadModule,
  type Node,
  resolveTerm,
  type Term,
} from "./source-scopes.ts";
import { nameValue, spellWords } from "./spell-words.ts";

type Format = (args: readonly Term[]) => string[];

const formatCommand: Format = (args) => [
  args
    .flatMap(spellWords)
    .map((word) => (/^[\w{}|/=.,@:+-]+$/.test(word) ? word : quoted(word)))
    .join(" "),
];
const formatRequest =
  (at: number): Format =>
  (args) =>
    args
      .slice(at, at + 1)
      .flatMap(spellWords)
      .map((line) => line.trim());
/** An inspection passes a list and options, and a program passes each word. */
const formatRun: Format = (args) => {
  const command = formatCommand(args[0] && spellWords(args[0]).length > 1 ? args.slice(0, 1) : args);
  return [[...command, ...findProperty(args[1], "input").map(nameInput)].join(" < ")];
};
const formatExeca: Format = (args) => formatCommand(args.slice(0, 2));

/** A script that is shipped beside the code goes by its file's name. */
function nameInput(input: Term): string {
  const { node, scope } = resolveTerm(input);
  return /new URL\("(.*?)"/.exec(read(scope.file).slice(node.start, node.end))?.[1] ?? "{input}";
}

/** The functions and methods by which code starts a program or talks to a server. */
const OUTLETS: ReadonlyMap<string, Format> = new Map<string, Format>([
  ["run", formatRun],
  ["asAgent", formatRun],
  ["tryTool", formatCommand],
  ["execa", formatExeca],
  ["execaSync", formatExeca],
  ["runBounded", ([command]) => formatCommand(findProperty(command, "argv"))],
  ["commandProbe", ([probe]) => formatCommand(findProperty(probe, "run"))],
  ["write", (args) => (args[0]?.node.type === "Literal" ? formatRequest(0)(args) : [])],
  [
    "ask in agent/probes/listing-servers.ts",
    (args) => [[args[3] ? "POST" : "GET", ...formatRequest(1)(args), ...formatRequest(3)(args)].join(" ")],
  ],
  ["query", formatRequest(0)],
  ["askSocket", formatRequest(1)],
  ["askConnection", formatRequest(2)],
]);

interface Trace {
  readonly lines: Set<string>;
  /** The calls that these lines come from. */
  readonly calls: Set<Node>;
  /** The functions that it is in, each with its first argument, so that a recursion ends. */
  readonly open: (readonly [Node, Node | undefined])[];
}

/** `name`: a function, or TABLE.KEY. */
export function traceCommands(file: string, name: string, verb?: string): Trace {
  const [declared = "", key] = name.split(".");
  const found = findName(declared, loadModule(file).scope);
  const [entry] = key ? findProperty(found, key) : [found];
  if (!entry) throw new Error(`${file} has no ${name}`);
  const trace: Trace = { lines: new Set(), calls: new Set(), open: [] };
  enter({ ...entry, scope: { ...entry.scope, verb } }, [], trace);
  return trace;
}

/** Every call of an outlet in this code, whether it can be reached or not. */
export function listOutletCalls(node: Node): Node[] {
  const isOutlet = node.type === "CallExpression" && OUTLETS.has(nameValue(node.callee));
  return [...(isOutlet ? [node] : []), ...listChildren(node).flatMap(listOutletCalls)];
}

function enter({ node, scope }: Term, args: readonly Term[], trace: Trace): void {
  if (trace.open.some(([entered, first]) => entered === node && first === args[0]?.node)) return;
  trace.open.push([node, args[0]?.node]);
  if (isFunction(node) && node.body) visit({ node: node.body, scope: bindArguments(node, scope, args) }, trace);
  if (node.type === "ObjectExpression" || node.type === "ArrayExpression") visit({ node, scope }, trace);
  trace.open.pop();
}

function visit(term: Term, trace: Trace): void {
  const { node, scope } = term;
  if (node.type === "FunctionDeclaration") return;
  if (node.type === "Identifier" || isFunction(node)) enter(resolveTerm(term), [], trace);
  else if (node.type === "CallExpression")
    visitCall(
      node,
      { node: node.callee, scope },
      node.arguments.map((one) => ({ node: one, scope })),
      trace,
    );
  else {
    const inner = declareAll(listChildren(node), scope);
    for (const part of listReached(term)) visit({ node: part, scope: inner }, trace);
  }
}

function listReached({ node, scope }: Term): Node[] {
  // A named function counts where it is used, with the arguments that it gets there.
  if (node.type === "VariableDeclarator" && node.init && isFunction(node.init)) return [];
  if (node.type === "IfStatement" || node.type === "ConditionalExpression")
    return [node.test, ...listBranches(node, scope)];
  if (node.type === "SwitchStatement" && scope.verb && nameValue(node.discriminant) === "verb")
    return node.cases.filter(({ test }) => test?.type === "Literal" && test.value === scope.verb);
  return listChildren(node);
}

function visitCall(call: Node, callee: Term, args: readonly Term[], trace: Trace): void {
  const target = resolveTerm(callee);
  const name = nameValue(target.node.type === "MemberExpression" ? target.node : callee.node);
  const format = OUTLETS.get(name) ?? OUTLETS.get(`${name} in ${target.scope.file}`);
  const isFollowed = !format && isFunction(target.node);
  for (const one of args) if (!isFollowed || !isFunction(resolveTerm(one).node)) visit(one, trace);
  if (isFollowed) enter(target, args, trace);
  else if (!format) visit(callee, trace);
  else if (args.length > 0) {
    trace.calls.add(call);
    for (const line of format(args)) trace.lines.add(line);
  }
}
