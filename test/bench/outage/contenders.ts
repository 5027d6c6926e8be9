/** The three ways to restart or roll a cluster. Each is one command line on the administrator's host. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Hosts, REPOSITORY } from "../../lab/hosts.ts";
import { ADMIN, type Database } from "../../lab/three-nodes/database.ts";
import { until } from "../../lab/until.ts";

/** The lab's hosts see the repository under the same path. */
const HERE = import.meta.dirname;
const UNPACKED = join(REPOSITORY, ".tools/ssh-and-ansible/tree");
const ANSIBLE = ["env", `ANSIBLE_CONFIG=${HERE}/ansible.cfg`];
const LONG = { deadlineMs: 180_000 };

export const formatPlaybook = (file: string): string[] => [...ANSIBLE, "ansible-playbook", file];

export const CONTENDERS: Readonly<Record<string, (database: Database, verb: string) => string[]>> = {
  muster: ({ cluster }, verb) => ["muster", verb, cluster, "--yes"],
  script: ({ product, unit, nodes }, verb) => ["bash", `${HERE}/script.sh`, product, unit, verb, ...nodes],
  playbook: ({ product }, verb) => [...formatPlaybook(`${HERE}/${product}/playbook.yaml`), "--tags", verb],
};

const SSH_CONFIG = `IdentityFile /root/bench-key
IdentitiesOnly yes
StrictHostKeyChecking accept-new
BatchMode yes
ControlMaster auto
ControlPath /run/ssh-%h
ControlPersist yes
`;
/** With another HOME no command waits for what this machine's root starts in its shell. */
const SSHD_CONFIG = `HostKey /root/bench-key
AuthorizedKeysFile /root/bench-authorized
AuthenticationMethods publickey
SetEnv HOME=/tmp
`;
/** A unit, so that it is back after a reboot. */
const SSHD_UNIT = `[Service]
ExecStart=/usr/sbin/sshd -D -f /root/bench-sshd
RuntimeDirectory=sshd
[Install]
WantedBy=multi-user.target
`;
const START_SSHD = `id sshd || useradd --system sshd
systemctl enable --now bench-sshd`;

/** Gives each node an sshd, opens a connection to it, and warms up Ansible. */
export async function installContenders(hosts: Hosts, { nodes }: Pick<Database, "nodes">): Promise<void> {
  const runShell = (host: string, script: string, ...args: string[]) =>
    hosts.run(host, ["sh", "-ec", script, "sh", ...args], LONG);
  for (const host of [ADMIN, ...nodes]) {
    if (existsSync(UNPACKED))
      await runShell(host, 'tar -cC "$1" . | tar -xC / --keep-directory-symlink --skip-old-files', UNPACKED);
    await runShell(host, "[ -e /root/bench-key ] || ssh-keygen -q -t ed25519 -N '' -f /root/bench-key");
  }
  await hosts.write(ADMIN, "/root/.ssh/config", SSH_CONFIG);
  await hosts.write(ADMIN, "/root/inventory", nodes.join("\n"));
  for (const host of nodes) {
    await hosts.write(host, "/root/bench-authorized", await hosts.run(ADMIN, ["cat", "/root/bench-key.pub"]));
    await hosts.write(host, "/root/bench-sshd", SSHD_CONFIG);
    await hosts.write(host, "/etc/systemd/system/bench-sshd.service", SSHD_UNIT);
    await runShell(host, START_SSHD);
    await until(
      `ssh reaches ${host}`,
      LONG.deadlineMs,
      async () => (await hosts.exec(ADMIN, ["ssh", host, "true"])).exitCode === 0,
    );
  }
  await hosts.run(ADMIN, [...ANSIBLE, "ansible", "all", "-m", "ping"], LONG);
}
