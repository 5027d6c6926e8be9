import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { runProbe } from "../../../../agent/probes/run-probe.ts";
import { calm, definition, folder, node, ports, script } from "../support.ts";

async function examine(needs: object) {
  const definitions = new Map([["toy", definition({ probes: { needs: { needs } } })]]);
  return (await runProbe(node(), "needs", ports({ definitions }), calm())).yields;
}

const fails = (says: string) => ({ result: "seen", value: { ok: false, says: expect.stringContaining(says) } });

test("what exists passes, as do an empty path and a file that can be created", async () => {
  const at = folder();
  const program = script(join(at, "a $(false) server"), "exit 0");
  const needs = { in: at, runs: [program], reads: [`${program}\n\n.`], writes: [at, "new.log"] };
  expect(await examine(needs)).toMatchObject({ result: "seen", value: { ok: true } });
});

test("each fault is named with its path", async () => {
  const at = folder();
  const program = script(join(at, "server"), "exit 0", 0o644);
  expect(await examine({ runs: [program] })).toMatchObject(fails(`not executable: ${program}`));
  expect(await examine({ in: at, reads: ["server\ngone"] })).toMatchObject(fails(`${at}/gone`));
  expect(await examine({ writes: [`${at}/no/log`] })).toMatchObject(fails(`${at}/no/log`));
});

test.runIf(process.getuid?.() === 0)("files are examined with the rights of the server's user", async () => {
  const at = folder();
  chmodSync(at, 0o755);
  writeFileSync(join(at, "key"), "", { mode: 0o600 });
  expect(await examine({ user: "nobody", reads: [`${at}/key`] })).toMatchObject(fails("not readable by nobody"));
  expect(await examine({ user: "nobody", writes: [at] })).toMatchObject(fails("not writable by nobody"));
});

test("an expired certificate fails, and a file without one is not checked unless something else fails", async () => {
  const cwd = folder();
  const openssl = (line: string) => execa("openssl", line.split(" "), { cwd });
  await openssl("req -new -newkey ed25519 -nodes -subj /CN=db -keyout key -out request");
  await openssl("x509 -req -in request -signkey key -days 1 -out valid");
  await openssl("x509 -req -in request -signkey key -days 0 -out expired");
  expect(await examine({ in: cwd, certificates: ["valid"] })).toMatchObject({ value: { ok: true } });
  expect(await examine({ in: cwd, certificates: ["key", "expired"] })).toMatchObject(fails("certificate expired on"));
  expect(await examine({ in: cwd, certificates: ["key"] })).toMatchObject({ result: "unknown" });
});

test("a data folder is empty if it is missing or holds only what a new volume has, and unknown if it cannot be read", async () => {
  const at = folder();
  const holds = (present: boolean) => ({
    value: { ok: true, data: { present, volume: expect.stringMatching(/^\//) } },
  });
  symlinkSync("volume", `${at}/data`);
  expect(await examine({ data: `${at}/data` })).toMatchObject(holds(false));
  for (const name of ["lost+found", ".snapshot"]) mkdirSync(`${at}/volume/${name}`, { recursive: true });
  expect(await examine({ data: `${at}/data` })).toMatchObject(holds(false));
  writeFileSync(`${at}/volume/table`, "");
  expect(await examine({ data: `${at}/data` })).toMatchObject(holds(true));
  expect(await examine({ data: `${at}/data/table` })).toMatchObject({ result: "unknown" });
});
