import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { calm, node, ports } from "../../agent/probes/support.ts";
import { atscale } from "../../support/atscale-sight.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

function readHosts(text: string): Promise<object> {
  const file = join(createTemporaryFolder(), "atscale.yaml");
  writeFileSync(file, text);
  return inspect("atscale/hosts", describeUnit(["/bin/true"]), { file });
}

test("only the names under hosts are read, in any style of YAML", async () => {
  const lines = [
    "\uFEFFldap:",
    "  dnsname: ldap.example",
    "first: &first a.example",
    "hosts:",
    "- dnsname: *first # the coordinator",
    '- { password: private, "dnsname": b.example }',
  ];
  expect(await readHosts(lines.join("\r\n"))).toEqual({ text: "a.example\nb.example" });
});

test("a damaged file is not taken for one without hosts", async () => {
  await expect(readHosts("hosts: [{ dnsname: a")).rejects.toThrow("cannot be read as YAML");
  await expect(readHosts("hosts: a")).rejects.toThrow("is not a list");
});

test("a rehearsal reads the file of its simulated host", async () => {
  const sysroot = createTemporaryFolder();
  mkdirSync(join(sysroot, "opt/atscale/conf"), { recursive: true });
  writeFileSync(join(sysroot, "opt/atscale/conf/atscale.yaml"), "hosts: [{ dnsname: a }]");
  const host = ports({ definitions: new Map([["atscale", atscale]]), rehearsal: { sysroot } });
  const { yields } = await runProbe(node({ product: "atscale", digest: atscale.digest }), "hosts", host, calm());
  expect(yields).toEqual({ result: "seen", value: { text: "a" } });
});
