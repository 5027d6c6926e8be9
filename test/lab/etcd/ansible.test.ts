/** One play of the real Ansible takes hosts without Muster to a green status. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { ansibleDesk, runPlaybook } from "../../support/ansible.ts";
import { REPOSITORY } from "../hosts.ts";
import { packagesOf } from "../muster-packages.ts";
import { sshScript } from "../ssh-script.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { setFleetAside } from "../three-nodes/releases.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const { cluster, nodes } = database;
const hosts = sharedCluster(database);
const DROP_IN = "/etc/muster/agent.d/site.yaml";
const OWN_TASK = "tasks: { own-task: { run: [/bin/true] } }";
const SCRIPT = "/opt/site/record-password";
const PASSWORD_FILE = "/etc/muster/secrets/db.password";
const PASSWORD = "correct horse battery staple";
const onEach = (script: string) => Promise.all(nodes.map((host) => hosts.run(host, ["sh", "-ec", script])));

test("a play installs everything beside a site's drop-in, and a second one changes nothing", {
  timeout: 1_200_000,
}, async () => {
  const packages = await packagesOf(REPOSITORY);
  const { file } = await setFleetAside(hosts, database);
  const [pinned = ""] = await onEach("cat /etc/muster/agent.yaml; cp /etc/muster/agent.yaml /root/agent.before");
  onTestFinished(async () => void (await onEach(`rm ${DROP_IN}; cp /root/agent.before /etc/muster/agent.yaml`)));
  await onEach(`mkdir -p /etc/muster/agent.d; echo '${OWN_TASK}' >${DROP_IN}`);
  using desk = ansibleDesk(`[muster_controllers]\n${ADMIN}\n[muster_agents]\n${nodes.join("\n")}\n`);
  const save = (name: string, text: string): string => {
    writeFileSync(join(desk.folder, name), text, { mode: 0o755 });
    return join(desk.folder, name);
  };
  save("ssh", sshScript(hosts));
  const variables = {
    muster_packages: packages.folder,
    muster_clusters: [save("cluster.yaml", file)],
    muster_scripts: { [SCRIPT]: save("script", `#!/bin/sh\ncat ${PASSWORD_FILE} >>/root/recorded\n`) },
    muster_password_files: { [PASSWORD_FILE]: PASSWORD },
    muster_agent_config: { pinnedOptions: parse(pinned)?.pinnedOptions ?? {}, tasks: { record: { run: [SCRIPT] } } },
  };
  const play = (...flags: string[]) =>
    runPlaybook(desk, "site", {}, ["-e", `@${save("variables.json", JSON.stringify(variables))}`, ...flags]);

  const first = await play("--diff", "-v");
  expect(first.changed.join()).toContain("Store the cluster files");
  expect(first.output).not.toContain(PASSWORD);
  await expect.poll(async () => (await muster(hosts, "status --check")).exitCode, { timeout: 120_000 }).toBe(0);
  expect((await play()).changed).toEqual([]);
  expect(await onEach(`cat ${DROP_IN}; stat -c %U:%a ${PASSWORD_FILE}`)).toEqual(
    nodes.map(() => `${OWN_TASK}\nroot:600`),
  );
  await expectExit(hosts, 0, `roll ${cluster} --before record --after own-task --no-canary --soak 0s --yes`);
  expect(await onEach("cat /root/recorded")).toEqual(nodes.map(() => PASSWORD));

  const readPids = () => onEach("systemctl show muster-agent -P MainPID");
  const pids = await readPids();
  Object.assign(variables.muster_agent_config.tasks, { added: { run: [SCRIPT] } });
  await play();
  expect(await expectExit(hosts, 0, "tasks")).toContain("added");
  expect(await readPids()).toEqual(pids);
});
