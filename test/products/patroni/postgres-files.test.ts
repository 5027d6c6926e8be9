import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listSettingsFiles } from "../../../shared/products/patroni/postgres-files.ts";
import { folder } from "../../agent/probes/support.ts";
import { describeUnit, onHost } from "../../support/inspected-host.ts";

async function listIncluded(text: string): Promise<string[] | undefined> {
  const at = folder();
  mkdirSync(`${at}/conf.d`);
  writeFileSync(`${at}/conf.d/a.conf`, `INCLUDE_IF_EXISTS 'absent'\r\ninclude '${at}/main'`);
  writeFileSync(`${at}/main`, text);
  const files = await onHost(describeUnit(["/db"]), (host) => listSettingsFiles(host, [`${at}/main`]));
  return files?.map((file) => file.slice(at.length + 1));
}

test("includes are followed from the folder of their file, and missing ones count", async () => {
  const files = await listIncluded("#include 'no'\n\tinclude_dir = 'conf.d' # more\n");
  expect(files).toEqual(["main", "conf.d/a.conf", "conf.d/absent", "conf.d"]);
});

test.for(["include other", "include 'it''s'", String.raw`include '\141'`, "include '../a'"])(
  "the files are not known with %s",
  async (line) => expect(await listIncluded(line)).toBeUndefined(),
);
