/** Spells the words of a command from its source. What only the running code knows becomes a name in braces. */
import {
  bindArguments,
  isFunction,
  listBranches,
  listChildren,
  type Node,
  resolveTerm,
  type Scope,
  type Term,
} from "./source-scopes.ts";

export function spellWords(term: Term): string[] {
  return spellKnown(term) ?? [`{${nameValue(term.node) || "value"}}`];
}

function spellKnown(term: Term): string[] | undefined {
  const { node, scope } = resolveTerm(term);
  const spell = (part: Node | null | undefined): string[] => (part ? spellWords({ node: part, scope }) : []);
  switch (node.type) {
    case "Literal":
      return [String(node.value)];
    case "ArrayExpression":
      return node.elements.flatMap(spell);
    case "SpreadElement":
      return spell(node.argument);
    case "TSAsExpression":
      return spell(node.expression);
    case "TemplateLiteral":
      return [node.quasis.map(({ value }, i) => value.cooked + spell(node.expressions[i]).join(" ")).join("")];
    case "TaggedTemplateExpression":
      return [node.quasi.quasis.map(({ value }, i) => value.raw + spell(node.quasi.expressions[i]).join(" ")).join("")];
    case "ConditionalExpression":
      return spellChoice(listBranches(node, scope), scope);
    case "CallExpression":
      return spellResult(
        node.callee,
        node.arguments.map((one) => ({ node: one, scope })),
        scope,
      );
    default:
      return undefined;
  }
}

function spellChoice(branches: readonly Node[], scope: Scope): string[] | undefined {
  const choices = branches.map((branch) => spellKnown({ node: branch, scope }));
  if (choices.includes(undefined)) return undefined;
  const filled = choices.filter((words) => words?.length);
  return filled.length === 1 ? filled[0] : [`{${filled.map((words) => words?.join(" ")).join("|")}}`];
}

/** Only functions that consist of one expression are followed. One element stands for all that `map` makes. */
function spellResult(callee: Node, args: readonly Term[], scope: Scope): string[] | undefined {
  const [first] = args;
  if (callee.type === "Identifier" && callee.name === "join") return [args.flatMap(spellWords).join("/")];
  if (callee.type !== "MemberExpression") return spellBody({ node: callee, scope }, args);
  const method = nameValue(callee);
  if (!first) return undefined;
  if (method === "map" || method === "flatMap") return spellBody(first, []);
  const words = spellKnown({ node: callee.object, scope });
  const separator = spellWords(first).join("");
  if (method === "join") return words && [words.join(separator)];
  return method === "split" ? words?.join("").split(separator) : undefined;
}

function spellBody(callee: Term, args: readonly Term[]): string[] | undefined {
  const { node, scope } = resolveTerm(callee);
  return isFunction(node) && node.body
    ? spellKnown({ node: node.body, scope: bindArguments(node, scope, args) })
    : undefined;
}

/** The variable, field or function that it comes from, or "". */
export function nameValue(node: Node | undefined): string {
  if (!node) return "";
  switch (node.type) {
    case "Identifier":
      return node.name;
    case "NewExpression":
      return "values";
    case "MemberExpression":
      return nameValue(node.computed ? node.object : node.property);
    case "CallExpression":
      if (node.callee.type === "MemberExpression") return nameValue(node.callee.object).replace("Math", "number");
      return nameValue(node.callee)
        .replace(/^[a-z]+(?=[A-Z])/, "")
        .toLowerCase();
    case "ConditionalExpression":
      return nameValue(node.consequent);
    default:
      return nameValue(listChildren(node)[0]);
  }
}
