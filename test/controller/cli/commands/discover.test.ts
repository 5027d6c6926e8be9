import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import { controller } from "../support/fake-fleet.ts";
import { muster } from "../support/run-cli.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "muster-site-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const fileOf = (name: string, more = "") =>
  `# Found\n${more}cluster: ${name}\nproduct: etcd\nnodes: { h: { roles: [member] } }\n`;
const found = (name: string, more: object = {}) => ({
  name,
  product: "etcd",
  hosts: ["h"],
  file: fileOf(name),
  ...more,
});

async function discover(answer: object) {
  const fleet = await controller({ discover: () => answer });
  return await muster(["discover", "--to", folder, "--controller", fleet.address]);
}

async function apply(...flags: string[]) {
  const fleet = await controller({ apply: () => ({}), preview: ({ text }) => ({ allNeeds: parse(text).needs ?? [] }) });
  const ran = await muster(["apply", "-f", folder, ...flags, "--controller", fleet.address]);
  return { ...ran, files: fleet.asked.map(([, { file }]) => basename(String(file))) };
}

test("an incomplete file comes with the lines to follow, is not applied, and goes once the cluster is known", async () => {
  const first = await discover({
    clusters: [
      found("etcd", { file: fileOf("etcd", "# INCOMPLETE: h: it needs a login\n"), problems: ["h: it needs a login"] }),
    ],
    supplies: [{ says: "etcd: it needs a login", hosts: ["h"], once: true, command: "add-user PASSWORD" }],
  });
  expect(first).toMatchObject({ exit: 1, stdout: expect.stringContaining("On h, as root:\n    add-user PASSWORD") });
  expect(await apply()).toMatchObject({ exit: 2, files: [], stderr: expect.stringContaining("it needs a login") });
  expect((await discover({ clusters: [found("keys"), found("old", { managed: true })] })).exit).toBe(0);
  expect(readdirSync(folder)).toEqual(["keys.yaml"]);
  expect(await apply()).toMatchObject({ exit: 0, files: ["keys.yaml"] });
});

test("a file that somebody has edited is never replaced", async () => {
  const answer = { clusters: [found("keys")] };
  expect([(await discover(answer)).exit, (await discover(answer)).exit]).toEqual([0, 0]);
  appendFileSync(join(folder, "keys.yaml"), "approval: true\n");
  expect(await discover(answer)).toMatchObject({ exit: 1, stdout: expect.stringContaining("was not written") });
  expect(readFileSync(join(folder, "keys.yaml"), "utf8")).toContain("approval: true");
});

test("a silent agent or an empty fleet ends 1, and a server that cannot be managed is only named", async () => {
  const silent = { host: "far", says: ["its agent is silent"], unknown: ["its agent is silent"] };
  const clusters = [found("keys")];
  expect(await discover({ clusters, hosts: [silent] })).toMatchObject({
    exit: 1,
    stdout: expect.stringContaining("far: its agent"),
  });
  expect((await discover({})).exit).toBe(1);
  const unmanaged = [{ host: "h", says: "Redis (pid 7) runs in a container" }];
  expect(await discover({ clusters, unmanaged })).toMatchObject({
    exit: 0,
    stdout: expect.stringContaining("h: Redis (pid 7)"),
  });
});

test("a folder is applied in the order of its needs, and not at all if a file is malformed or there twice", async () => {
  writeFileSync(join(folder, "a.yaml"), fileOf("app", "needs: [store]\n"));
  writeFileSync(join(folder, "b.yml"), fileOf("store"));
  writeFileSync(join(folder, "README.md"), "notes");
  expect(await apply()).toMatchObject({ exit: 0, files: ["b.yml", "a.yaml"] });
  for (const text of ["cluster: [", fileOf("app")]) {
    writeFileSync(join(folder, "z.yaml"), text);
    expect(await apply()).toMatchObject({ exit: 2, files: [], stderr: expect.stringContaining("z.yaml") });
  }
});
