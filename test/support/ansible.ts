/** The Ansible of this machine, with this clone's collection. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa, execaSync } from "execa";

export const COLLECTION = fileURLToPath(new URL("../../systemd/ansible", import.meta.url));

/** Why tests with Ansible cannot run here, or null. */
export function whyNoAnsible(): string | null {
  const { exitCode } = execaSync("ansible-playbook", ["--version"], { reject: false });
  return exitCode === 0 ? null : "ansible-playbook is not installed: sudo apt-get install ansible-core";
}

export interface Desk extends Disposable {
  /** Also Ansible's home. */
  readonly folder: string;
  readonly env: Record<string, string>;
}

/** A folder in which Ansible finds the collection and the inventory. */
export function ansibleDesk(inventory: string): Desk {
  const folder = mkdtempSync(join(tmpdir(), "muster-ansible-"));
  mkdirSync(join(folder, "ansible_collections/muster"), { recursive: true });
  symlinkSync(COLLECTION, join(folder, "ansible_collections/muster/muster"));
  writeFileSync(join(folder, "hosts"), inventory);
  const env = {
    HOME: folder,
    PATH: process.env.PATH ?? "",
    LANG: "C.UTF-8",
    ANSIBLE_INVENTORY: join(folder, "hosts"),
    // ansible-core 2.14 and newer ones call it differently.
    ANSIBLE_COLLECTIONS_PATHS: folder,
    ANSIBLE_COLLECTIONS_PATH: folder,
  };
  return { folder, env, [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) };
}

/** `changed`: "TASK: HOST" for each task that changed something, or would. */
export async function runPlaybook(desk: Desk, playbook: string, variables: object, more: readonly string[]) {
  const args = [`muster.muster.${playbook}`, "-e", JSON.stringify(variables), ...more];
  const env = {
    ...desk.env,
    ANSIBLE_SSH_EXECUTABLE: join(desk.folder, "ssh"),
    ANSIBLE_SSH_TRANSFER_METHOD: "piped",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_REMOTE_USER: "root",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
  };
  const { stdout, exitCode } = await execa("ansible-playbook", args, { env, reject: false });
  if (exitCode !== 0 || stdout.includes("no hosts matched")) throw new Error(stdout);
  const changed = stdout.split(/^(?=TASK |RUNNING HANDLER )/m).flatMap((part) => {
    const [, task] = /\[(.*)\]/.exec(part) ?? [];
    return [...part.matchAll(/^changed: \[(\w+)/gm)].map(([, host]) => `${task}: ${host}`);
  });
  return { output: stdout, changed: [...new Set(changed)].sort() };
}
