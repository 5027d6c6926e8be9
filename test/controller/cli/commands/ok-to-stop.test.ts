import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { decideFromFiles } from "../../../../controller/cli/offline/offline-ok-to-stop.ts";
import { captureRunning } from "../../../products/galera/captured.ts";
import { json, muster } from "../support/run-cli.ts";

const folder = mkdtempSync(join(tmpdir(), "muster-"));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, document: object): string {
  writeFileSync(join(folder, name), JSON.stringify(document));
  return join(folder, name);
}

const member = { roles: ["member"] };
const file = write("shop.yaml", { cluster: "shop", product: "galera", nodes: { "db-1": member, "db-2": member } });
const writeCapture = (name: string, second: object | undefined) =>
  write(name, { cluster: "shop", taken: "2026-01-10T02:00:00Z", nodes: { "db-1": captureRunning(), "db-2": second } });

test("exit 0 is yes, 3 is no and 2 an unknown host; the JSON has only ok and reasons", async () => {
  const flags = ["-f", file, "--capture", writeCapture("up.json", captureRunning()), "-o", "json"];
  const ask = async (...hosts: string[]) => {
    const { exit, stdout } = await muster(["ok-to-stop", ...hosts, ...flags]);
    return [exit, json(stdout)];
  };
  expect(await ask("db-1")).toEqual([0, { ok: true, reasons: [] }]);
  const reason = { cluster: "shop", rule: "majority", message: expect.stringContaining("db-1, db-2") };
  expect(await ask("db-1", "db-2")).toEqual([3, { ok: false, reasons: expect.arrayContaining([reason]) }]);
  expect(await ask("db-1", "db-9")).toEqual([
    2,
    { errors: [expect.objectContaining({ message: 'there is no host "db-9"' })] },
  ]);
});

test("a node counts as down if the capture lacks it, or lacks a probe that the others answered", () => {
  for (const second of [undefined, {}, { ...captureRunning(), wsrep: undefined }])
    expect(decideFromFiles(["db-1"], [file], [writeCapture("gap.json", second)]).ok).toBe(false);
  expect(decideFromFiles(["db-1"], [file], []).ok).toBe(false);
});
