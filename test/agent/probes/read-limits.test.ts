import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readLimits } from "../../../agent/probes/read-limits.ts";

const OWN = readFileSync("/proc/self/limits", "utf8");
const SERVER = { pid: 7, parent: 1, name: "db", ageMs: 3_600_000 };
const withProcesses = (soft: string): string => OWN.replace(/(?<=Max processes +)\w+/, soft);

function createProc(files: Readonly<Record<number, string>>): string {
  const proc = mkdtempSync(join(tmpdir(), "muster-limits-"));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  for (const [pid, text] of Object.entries(files)) {
    mkdirSync(join(proc, pid));
    writeFileSync(join(proc, pid, "limits"), text);
  }
  return proc;
}

test.each([
  ["96345", true],
  ["128000", false],
  ["unlimited", false],
])("a limit of %s processes is the host's default: %s", async (soft, isDefault) => {
  const [found] = (await readLimits(createProc({ 1: withProcesses("96345"), 7: withProcesses(soft) }), [SERVER])) ?? [];
  expect(String(found?.soft.nproc)).toBe(soft);
  expect(found?.fromMemory.includes("nproc")).toBe(isDefault);
});

test("workers and helpers that have ended are left out, and a running helper is marked", async () => {
  const children = ["db", "check", "gone"].map((name, index) => ({ pid: 8 + index, parent: 7, name, ageMs: 500 }));
  const found = await readLimits(createProc({ 7: OWN, 8: OWN, 9: OWN }), [SERVER, ...children]);
  expect(found?.map(({ name, isRecent = false }) => `${name} ${isRecent}`)).toEqual(["db false", "check true"]);
});

test("an empty, cut or garbled file is unknown", async () => {
  for (const text of ["", OWN.slice(0, OWN.length / 2), withProcesses("12x")])
    expect(await readLimits(createProc({ 7: text }), [SERVER])).toBeNull();
});
