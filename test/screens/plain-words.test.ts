/**
 * Checks that operators read plain English: none of these phrases may appear on a golden screen, in a remedy, in the texts of a bundled
 * product or in the help of a command.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createProgram } from "../../controller/cli/program.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { errorCodes, MusterError } from "../../shared/errors.ts";

const WORN_OUT = [
  /\banew\b/i,
  /\bwhom\b/i,
  /\bbears?\b/i,
  /\bcannot be told\b/i,
  /\bgo(es)? on\b/i,
  /\bgone on\b/i,
  /\bmend\b/i,
  /\blook(s|ed)? (at|again|\d)/i,
  /\boldest look\b/i,
  /\bbefore the question\b/i,
  /\bunknown MB\b/i,
  /\bother way\b/i,
  /\brule hopeless\b/i,
  /\b(lat-up|lat-down|undrained|not-failed|as-found|autostart-held)\b/,
  /\bthere already\b|\bgets no command\b|\bwaits its turn\b|\bseeing it there\b|(?<!node\.)\bowed\b|\bso long a\b/i,
  /\bports? shut\b|\bpaused or not\b|\bmuster explain\b|\bfresh check\b|\bmin or \d/,
  /(?<![\d/.]|of )\b1 (nodes|hosts|clusters|services|processes|queries|leaves|rules|times|others)\b/,
  // Source tags, which only the definition explains.
  /(?<![\w)])\[([A-Z]\d*[\],;-]|inferred|restart order)|\bpitfall/,
  // Names of RPCs.
  /\b(Start|Get|List|Watch|Ask|Make|Plan)(Run|Order|Plan|Status|Approval|Log|Host|Cluster)s?\b/,
];

const PRODUCTS = join(import.meta.dirname, "../../shared/products");
const BUNDLED = readdirSync(PRODUCTS).filter((name) => !name.includes("."));
const GOLDEN = join(import.meta.dirname, "golden");
/** Keys of a definition whose texts reach people. */
const READ = new Set(["says", "else", "why", "passesWhen", "warns", "title", "about", "does", "byHand", "state", "of"]);

const inOneLine = (text: string) => text.replaceAll(/\s+/g, " ");
const wornOut = (text: string) =>
  WORN_OUT.flatMap((phrase) => {
    const found = phrase.exec(inOneLine(text));
    return found ? [found.input.slice(Math.max(0, found.index - 40), found.index + 40)] : [];
  });

it.each(readdirSync(GOLDEN))("the screen %s is in plain words", (name) => {
  expect(wornOut(readFileSync(join(GOLDEN, name), "utf8"))).toEqual([]);
});

it("every remedy is in plain words", () => {
  expect(errorCodes.flatMap((code) => wornOut(new MusterError(code, "").remedy))).toEqual([]);
});

it.each(BUNDLED)("what %s says to people is in plain words", (product) => {
  const texts = textsFor(loadDefinition(join(PRODUCTS, product, "product.yaml")), false);
  expect(texts.length).toBeGreaterThan(10);
  expect(texts.flatMap(wornOut)).toEqual([]);
});

describe("help", () => {
  const program = createProgram(
    () => Promise.resolve(),
    () => Promise.resolve(0),
  );
  const commands = [program, ...program.commands.flatMap((command) => [command, ...command.commands])];
  it.each(commands.map((command) => [command.name(), command] as const))("of %s is in plain words", (_, command) => {
    let help = "";
    command.configureOutput({ writeOut: (text) => (help += text) });
    command.outputHelp();
    expect(help).toContain("Usage:");
    expect(wornOut(help)).toEqual([]);
  });
});

function textsFor(value: unknown, isRead: boolean): string[] {
  if (typeof value === "string") return isRead ? [value] : [];
  if (Array.isArray(value)) return value.flatMap((one) => textsFor(one, isRead));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, one]) => textsFor(one, isRead || READ.has(key)));
}
