/** The role `drained`, run by ansible-playbook on the client's host, over ssh. */
import { beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { COLLECTION } from "../../support/ansible.ts";
import { LONG } from "../patroni/database.ts";
import { database, findRoles, hosts } from "../patroni/operator.ts";
import { ADMIN, CLIENT } from "../three-nodes/database.ts";
import { LIMIT, PATCHED, PatchNight, UNTOUCHED } from "../three-nodes/patching.ts";

const night = new PatchNight(database, ["patroni", "etcd"]);
const UPGRADE = { name: "Upgrade", command: "/usr/lib/muster/patch-apt upgrade", notify: "Reboot" };
const REBOOT = { name: "Reboot", reboot: { reboot_command: "/usr/bin/systemctl reboot" } };
const FAIL = { name: "Break", command: "/bin/false" };
const SETTINGS = `[defaults]
inventory = /root/hosts
host_key_checking = False
interpreter_python = /usr/bin/python3
[ssh_connection]
pipelining = True
`;

beforeAll(async () => {
  const makeKey =
    "[ -e ~/.ssh/id_ed25519 ] || ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub";
  const key = await hosts.run(CLIENT, ["sh", "-ec", makeKey]);
  for (const host of [ADMIN, ...database.nodes]) {
    await hosts.write(host, "/root/.ssh/authorized_keys", key, "600");
    await hosts.run(host, ["systemctl", "enable", "--now", "ssh"], LONG);
  }
  await hosts.write(CLIENT, "/root/.ansible.cfg", SETTINGS);
  await hosts.write(
    CLIENT,
    "/root/hosts",
    `[muster_controllers]\n${ADMIN}\n[databases]\n${database.nodes.join("\n")}\n`,
  );
  await hosts.run(CLIENT, ["ansible-galaxy", "collection", "install", "--force", "--offline", COLLECTION], LONG);
}, LIMIT.timeout);

/** `changed`: the names of the tasks that changed something, in order. */
async function runPlay(settings: object, tasks: readonly object[], ...flags: readonly string[]) {
  const roles = [{ role: "muster.muster.drained", muster_tasks: "upgrade.yml" }];
  const play = { name: "Monthly updates", gather_facts: false, serial: 1, roles, handlers: [REBOOT], ...settings };
  await hosts.write(CLIENT, "/root/upgrade.yml", stringify(tasks));
  await hosts.write(CLIENT, "/root/play.yml", stringify([play]));
  const words = ["ansible-playbook", "/root/play.yml", ...flags];
  const { exitCode, stdout, stderr } = await hosts.exec(CLIENT, words, { deadlineMs: LIMIT.timeout });
  console.log(stdout, stderr);
  const parts = stdout.split(/^(?=TASK |RUNNING HANDLER )/m).filter((part) => /^changed: /m.test(part));
  return { exitCode, stdout, changed: parts.map((part) => /(\w+)\]/.exec(part)?.[1]) };
}

test(
  "the role changes nothing in check mode, and runs tasks and handlers between drain and return",
  LIMIT,
  async () => {
    const { first, second, leader } = await findRoles();
    const play = { hosts: [first, leader] };
    expect(await runPlay({ ...play, serial: 2 }, [UPGRADE])).toMatchObject({ exitCode: 2, changed: [] });
    expect(await runPlay({ hosts: first }, [UPGRADE], "--check")).toMatchObject({ exitCode: 0, changed: ["drained"] });
    expect(await runPlay({ hosts: first, check_mode: true }, [UPGRADE])).toMatchObject({
      exitCode: 0,
      changed: ["drained"],
    });
    expect(await night.listDowntimes()).toEqual([]);
    const turn = ["drain", "Upgrade", "Reboot", "return"];
    expect(await runPlay(play, [UPGRADE])).toMatchObject({ exitCode: 0, changed: [...turn, ...turn] });
    expect(await night.readHistories([first, leader, second])).toEqual([PATCHED, PATCHED, UNTOUCHED]);
  },
);

test("hosts of one cluster that Ansible runs in parallel take turns", LIMIT, async () => {
  const { first, second } = await findRoles();
  const vars = { muster_parallel: true, muster_drain_flags: ["--ticket=CHG-7"] };
  const play = { hosts: [first, second], serial: 2, strategy: "host_pinned", vars };
  expect(await runPlay(play, [UPGRADE])).toMatchObject({ exitCode: 0 });
  expect(await night.readHistories([first, second])).toEqual([PATCHED, PATCHED]);
});

test("failing tasks end the play and leave the host drained, unless the role is told to return it", LIMIT, async () => {
  const { first, second } = await findRoles();
  const play = { hosts: [first, second] };
  const failed = await runPlay(play, [FAIL]);
  expect(failed).toMatchObject({ exitCode: 2, changed: ["drain"] });
  expect(failed.stdout).toContain(`muster host return ${first} --job ansible-upgrade`);
  const failingHandler = { ...play, handlers: [{ ...FAIL, name: "Reboot" }] };
  expect(await runPlay(failingHandler, [UPGRADE])).toMatchObject({ exitCode: 2, changed: ["Upgrade"] });
  // A refused drain runs no task.
  expect(await runPlay({ hosts: second, ignore_errors: true }, [UPGRADE], "-e", "muster_wait=1s")).toMatchObject({
    exitCode: 2,
    stdout: expect.stringContaining("needs a majority"),
    changed: [],
  });
  expect((await hosts.exec(first, ["systemctl", "is-active", "patroni"])).stdout).toBe("inactive");
  expect(await runPlay(play, [FAIL], "-e", "muster_return_on_failure=true")).toMatchObject({
    exitCode: 2,
    changed: ["return"],
  });
  expect((await night.listDowntimes()).map(({ host }) => host)).toEqual([first]);
});
