/**
 * The other ways to do a restart over ssh: what a person would write, with each tool's best settings. All use the same kept connections.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OrderedPhase } from "./judge.ts";

export interface Peer {
  readonly name: string;
  /** Programs that it needs, besides ssh. */
  readonly needs: readonly string[];
  /** Too slow for many nodes and many rounds: a process of Python on the host for every command. */
  readonly slow?: boolean;
  /** Writes its files; returns the command line and environment of the restart. */
  prepare(work: SshWork): Promise<PeerCommand>;
}
interface SshWork {
  /** An empty folder. */
  readonly dir: string;
  /** For `ssh -F`. */
  readonly config: string;
  readonly phases: readonly OrderedPhase[];
  /** The program that runs on a node, called with the action and the node's name. */
  readonly program: string;
}
export interface PeerCommand {
  readonly argv: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
}

const sshLoop: Peer = {
  name: "ssh loop",
  needs: [],
  prepare: async ({ dir, config, phases, program }) => {
    const lines = phases.map(({ action, nodes }) => {
      const one = `ssh -n -F ${config} $node sh ${program} ${action} $node`;
      return nodes.length === 1
        ? `node=${nodes[0]}; ${one} || exit 1`
        : `for node in ${nodes.join(" ")}; do ${one} & done; wait`;
    });
    return { argv: ["sh", await write(dir, "loop.sh", `${lines.join("\n")}\n`)], env: {} };
  },
};

const pdsh: Peer = {
  name: "pdsh",
  needs: ["pdsh"],
  prepare: async ({ dir, config, phases, program }) => {
    const lines = phases.map(
      ({ action, nodes }) =>
        `pdsh -S -R ssh -f ${nodes.length} -w ${nodes.join(",")} 'sh ${program} ${action} $NODE' || exit 1`,
    );
    // The last argument is the beginning of the remote command: it tells the program which node it is on.
    const env = { PDSH_SSH_ARGS: `-F ${config} %h NODE=%h;` };
    return { argv: ["sh", await write(dir, "pdsh.sh", `${lines.join("\n")}\n`)], env };
  },
};

const ansible = (module: "raw" | "command"): Peer => ({
  name: `Ansible, ${module}`,
  needs: ["ansible-playbook"],
  slow: module === "command",
  prepare: async ({ dir, config, phases, program }) => {
    const plays = phases.map(({ action, nodes }) => ({
      hosts: nodes.join(","),
      gather_facts: false,
      any_errors_fatal: true,
      tasks: [{ [`ansible.builtin.${module}`]: `sh ${program} ${action} {{ inventory_hostname }}` }],
    }));
    const nodes = [...new Set(phases.flatMap((phase) => phase.nodes))];
    // Every YAML reader reads JSON.
    const playbook = await write(dir, "restart.yaml", JSON.stringify(plays));
    const inventory = await write(dir, "hosts", `${nodes.join("\n")}\n`);
    await mkdir(join(dir, "tmp"));
    const settings = await write(
      dir,
      "ansible.cfg",
      [
        "[defaults]",
        ...[`forks = ${nodes.length}`, `home = ${dir}`, `local_tmp = ${dir}/tmp`, `remote_tmp = ${dir}/tmp`],
        ...["interpreter_python = /usr/bin/python3", "nocows = true", "retry_files_enabled = false"],
        "[ssh_connection]",
        ...["pipelining = true", "usetty = false", `ssh_args = -F ${config}`],
      ].join("\n"),
    );
    return { argv: ["ansible-playbook", "-i", inventory, playbook], env: { ANSIBLE_CONFIG: settings } };
  },
});

export const PEERS: readonly Peer[] = [sshLoop, pdsh, ansible("raw"), ansible("command")];

async function write(dir: string, name: string, text: string): Promise<string> {
  const file = join(dir, name);
  await writeFile(file, text);
  return file;
}
