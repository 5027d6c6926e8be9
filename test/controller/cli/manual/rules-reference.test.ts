/** A name on a screen can be looked up. Types keep the pauses of runs and the alarms complete; rules are found in the source. */
import { expect, test } from "vitest";
import { readManualPage } from "../../../../controller/cli/manual/read-manual.ts";
import { ROLE_RULES, SHARED_RULES } from "../../../../controller/cli/manual/shared-rules.ts";
import { BOOT_CHECKS } from "../../../../shared/state/boot-needs.ts";
import { read, sources } from "../../../architecture/source-files.ts";

const text = sources
  .filter((file) => /^controller\/(?!cli|console|rehearsal\/simulator)/.test(file))
  .map(read)
  .join("\n");
const constants = new Map([...text.matchAll(/const ([A-Z_]+) = "([a-z-]+)"/g)].map(([, name, value]) => [name, value]));

/** What follows `rule:`, and the first argument of a function that makes a refusal. */
function listRules(): string[] {
  const uses = text.matchAll(/(?:\brule: |\brefuse(?:Host|Step)?\(\s*)(?:"([a-z-]+)"|`([^`\s]+)`|([A-Z_]+)\b)/g);
  const names = [...uses].flatMap(
    ([, plain, template, constant]) => plain ?? template ?? constants.get(constant) ?? [],
  );
  return names.map((name) => name.replace(/\$\{name\}/, "ROLE")).filter((name) => !name.includes("$"));
}

test("the reference explains every rule in the source, and no rule that is gone", () => {
  const page = readManualPage("reference/rules").text;
  const rules = new Set([...listRules(), ...BOOT_CHECKS]);
  expect(rules.size).toBeGreaterThan(70);
  expect([...rules].filter((name) => !page.includes(`| \`${name}\` |`))).toEqual([]);
  const isInSource = (name: string): boolean => rules.has(name) || text.includes(`"${name.replace("ROLE-", "")}"`);
  expect(Object.keys({ ...SHARED_RULES, ...ROLE_RULES }).filter((name) => !isInSource(name))).toEqual([]);
  expect(readManualPage("reference/ocient").text).toContain("`muster docs reference/rules` has the rules");
});
