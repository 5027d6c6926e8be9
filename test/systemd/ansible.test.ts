/** The Ansible collection, as far as it can be judged without hosts. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { VERSION } from "../../shared/version.ts";
import { ansibleDesk, COLLECTION, whyNoAnsible } from "../support/ansible.ts";

const missing = whyNoAnsible();
if (missing) console.warn(`Skipped: syntax of the playbooks. ${missing}`);
const read = (file: string) => parse(readFileSync(join(COLLECTION, file), "utf8"));

test("the collection has the version of the Muster that it comes with", () => {
  expect(read("galaxy.yml").version).toBe(VERSION);
});

test("the page lists every variable of the roles, and no other", () => {
  const declared = ["agent", "controller", "drained"].flatMap((role) =>
    Object.keys(read(`roles/${role}/meta/argument_specs.yml`).argument_specs.main.options),
  );
  const page = readFileSync(join(COLLECTION, "../../docs/install.md"), "utf8");
  const listed = [...page.matchAll(/^\| `(muster_\w+)`/gm)].map(([, name]) => name);
  expect(listed.sort()).toEqual([...new Set(declared)].sort());
});

test.skipIf(missing)("Ansible understands every playbook", async () => {
  using desk = ansibleDesk("[muster_controllers]\nadmin\n[muster_agents]\ndb\n");
  const playbooks = readdirSync(join(COLLECTION, "playbooks")).map((file) => `muster.muster.${file.split(".")[0]}`);
  const { stdout } = await execa("ansible-playbook", ["--syntax-check", ...playbooks], {
    env: desk.env,
  });
  expect(stdout.match(/^playbook: /gm)).toHaveLength(playbooks.length);
});
