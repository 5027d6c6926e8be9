/** Nothing in surface.txt may disappear. `MUSTER_RELEASE=CHECKOUT` adds what a release has. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";

type Surface = Record<string, readonly string[]>;
const FILE = join(import.meta.dirname, "surface.txt");

async function listSurface(checkout: string): Promise<Surface> {
  const program = join(import.meta.dirname, "list-surface.ts");
  return JSON.parse((await execa(process.execPath, [program, checkout], { stdin: "ignore" })).stdout);
}

/** A line is `SUBJECT | SUBJECT: ITEM ITEM`. */
function readReleased(): Surface {
  const lines = [...readFileSync(FILE, "utf8").matchAll(/^(.+): (.+)$/gm)];
  return Object.fromEntries(
    lines.flatMap(([, subjects = "", items = ""]) => subjects.split(" | ").map((one) => [one, items.split(" ")])),
  );
}

function addRelease(release: Surface): void {
  const before = readReleased();
  const groups = Map.groupBy(Object.keys({ ...before, ...release }).sort(), (subject) => {
    const items = [...new Set([...(before[subject] ?? []), ...(release[subject] ?? [])])].sort();
    return items.filter((item) => !items.some((longer) => longer.startsWith(`${item}.`))).join(" ");
  });
  writeFileSync(FILE, [...groups].map(([items, subjects]) => `${subjects.join(" | ")}: ${items}\n`).join(""));
}

test("every released command, flag, exit code, JSON key, proto field, route and key of a file is still there", async () => {
  if (process.env.MUSTER_RELEASE) addRelease(await listSurface(process.env.MUSTER_RELEASE));
  const now = await listSurface(join(import.meta.dirname, "../.."));
  const released = Object.entries(readReleased());
  const gone = released.flatMap(([subject, items]) =>
    items.filter((item) => !now[subject]?.includes(item)).map((item) => `${subject}: ${item}`),
  );
  expect(released.length).toBeGreaterThan(250);
  expect(gone).toEqual([]);
});
