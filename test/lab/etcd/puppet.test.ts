/** Debian's Puppet installs and joins three hosts, with the manual's class and one token. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { REPOSITORY } from "../hosts.ts";
import { installPart, untilPresent } from "../install-muster.ts";
import { packagesOf } from "../muster-packages.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { setFleetAside, useRepository } from "../three-nodes/releases.ts";
import { sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const UNPACKED = join(REPOSITORY, ".tools/puppet/tree");
const CLASS = /```puppet\n(.*?)```/s.exec(readFileSync(join(REPOSITORY, "docs/install.md"), "utf8"))?.[1];
const DROP_IN = "/etc/muster/agent.d/site.yaml";
const OWN_TASK = "tasks: { own-task: { run: [/bin/true] } }\n";
const runShell = (host: string, script: string) => hosts.run(host, ["sh", "-ec", script], { deadlineMs: 300_000 });
const onEach = <Result>(work: (host: string) => Promise<Result>) => Promise.all(database.nodes.map(work));

test("the hosts join once the controller is back, and a second run changes nothing", { timeout: 900_000 }, async () => {
  const packages = await packagesOf(REPOSITORY);
  const { file } = await setFleetAside(hosts, database);
  onTestFinished(async () => void (await onEach((host) => runShell(host, "rm -f /etc/muster/agent.d/*"))));
  await installPart(hosts, ADMIN, "controller", packages);
  await runShell(ADMIN, "systemctl start muster-nats muster-controller");
  const token = await runShell(
    ADMIN,
    "muster host add 'etcd-*' --count 3 --expires 1h; systemctl stop muster-controller",
  );
  await onEach(async (host) => {
    await runShell(host, `tar -cC ${UNPACKED} . | tar -xC / --keep-directory-symlink --skip-old-files; ldconfig`);
    await useRepository(hosts, host, packages);
    // Facter would otherwise ask for a cloud's metadata.
    await runShell(
      host,
      `mkdir -p /etc/facter /etc/puppetlabs/facter; echo 'facts: { blocklist: [EC2, az_metadata, gce, cloud] }' | tee /etc/facter/facter.conf /etc/puppetlabs/facter/facter.conf`,
    );
    await runShell(host, "mkdir -p /etc/muster/agent.d");
    await hosts.write(host, DROP_IN, OWN_TASK);
    await hosts.write(
      host,
      "/root/site.pp",
      `${CLASS}class { 'muster': controller => '${ADMIN}:7410', token => Sensitive('${token}') }`,
    );
  });
  const applyManifest = async (host: string) => {
    const { exitCode, stdout, stderr } = await hosts.exec(
      host,
      ["puppet", "apply", "--detailed-exitcodes", "/root/site.pp"],
      { deadlineMs: 300_000 },
    );
    console.log(stdout, stderr);
    return exitCode;
  };
  expect(await onEach(applyManifest)).toEqual([2, 2, 2]);
  await runShell(ADMIN, "systemctl start muster-controller");
  await untilPresent(hosts, ADMIN, database.nodes);
  const members = await runShell(ADMIN, "muster members -o json");
  expect(await onEach(applyManifest)).toEqual([0, 0, 0]);
  expect(await onEach((host) => runShell(host, `cat ${DROP_IN}`))).toEqual(database.nodes.map(() => OWN_TASK.trim()));
  await hosts.write(ADMIN, "/root/cluster.yaml", file);
  await runShell(ADMIN, "muster apply -f /root/cluster.yaml");
  expect(await runShell(ADMIN, "muster tasks")).toContain("own-task");
  await onEach((host) => runShell(host, "systemctl restart muster-agent"));
  expect(await runShell(ADMIN, "muster members -o json")).toBe(members);
  expect(await runShell(ADMIN, "muster token list")).toContain("3 of 3 hosts");
  expect((await runShell(ADMIN, "muster audit export")).match(/"action":"join".*"token"/g)).toHaveLength(3);
});
