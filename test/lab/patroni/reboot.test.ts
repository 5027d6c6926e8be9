/** What a reboot takes away from a replica: a volume that was mounted by hand, or a folder under /run. */
import { dirname } from "node:path";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { muster, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { ask, LONG } from "./database.ts";
import { SCOPE } from "./hosts.ts";
import { database, expectExit, expectNoHarm, findRoles, hosts, WITHIN_MS, waitForPlan } from "./operator.ts";

const limit = { timeout: WITHIN_MS };
const AGENT_CONFIG = "/etc/muster/agent.yaml";
const UNITS = "/etc/systemd/system";
const { unit } = database;
let host: string;
let volume: string;
let patch: string;
let wasEnabled: boolean;

const runShell = (script: string): Promise<string> => hosts.run(host, ["sh", "-ec", script], LONG);
/** The root of a lab host is a private mount, so the agent sees a new mount only after its restart. */
const mountByHand = (): Promise<string> => runShell(`mount --bind /srv/vol ${volume}; systemctl restart muster-agent`);
const writeFstab = (options: string, source = "/srv/vol") =>
  runShell(`echo '${source} ${volume} none ${options} 0 0' >/etc/fstab; systemctl daemon-reload`);

async function show(code: number, line: string): Promise<string> {
  const said = await expectExit(code, line);
  console.log(`$ muster ${line}\n${said}`);
  return said;
}
async function expectPlan(refusal?: string): Promise<void> {
  const { exitCode, stdout } = await muster(hosts, `plan ${patch}`);
  expect.soft(exitCode, stdout).toBe(refusal ? 3 : 0);
  if (refusal) expect.soft(stdout.replaceAll(/\s+/g, " ")).toContain(refusal);
  else expect.soft(stdout).not.toContain("-at-boot");
}

beforeAll(async () => {
  await restore(hosts, database);
  host = (await findRoles()).second;
  volume = dirname(await ask(hosts, "show data_directory"));
  patch = `patch ${SCOPE} --hosts ${host} --reboot always`;
  wasEnabled = (await hosts.exec(host, ["systemctl", "is-enabled", unit])).exitCode === 0;
  const patching = { patch: ["/usr/bin/true"], reboot: ["/usr/bin/systemctl", "reboot"] };
  await hosts.write(host, AGENT_CONFIG, stringify({ ...parse(await runShell(`cat ${AGENT_CONFIG}`)), patching }));
  await runShell(
    `systemctl disable --now ${unit}; mv ${volume} /srv/vol; install -d -o postgres -g postgres ${volume}`,
  );
  await mountByHand();
  await runShell(`systemctl start ${unit}`);
  await waitForPlan("roll");
}, WITHIN_MS);

afterEach(() => runShell(`: >/etc/fstab; rm -f ${UNITS}/${unit}.service.d/boot.conf; systemctl daemon-reload`));

afterAll(async () => {
  await runShell(`systemctl stop ${unit}; umount -l ${volume} || true; rm -r ${volume}; mv /srv/vol ${volume}`);
  await runShell(`systemctl restart muster-agent ${unit}; ${wasEnabled ? `systemctl enable ${unit}` : ""}`);
  await waitForPlan("roll");
  // Muster remembers the volume from its last stop, and would refuse a later test's start.
  await expectExit(0, `restart ${SCOPE} --yes --override volume-missing:${host}`);
}, WITHIN_MS);

const addDropIn = (text: string): Promise<string> =>
  runShell(
    `mkdir -p ${UNITS}/${unit}.service.d; echo '${text}' >${UNITS}/${unit}.service.d/boot.conf; systemctl daemon-reload`,
  );

test("a volume that nothing mounts refuses a reboot before the drain, and nothing else", limit, async () => {
  const named = `nothing mounts ${volume} at boot`;
  expect(await show(3, `${patch} --yes`)).toContain(named);
  expect(await runShell(`systemctl is-active ${unit}`)).toBe("active");
  expect(await expectExit(0, `plan patch ${SCOPE} --reboot never --hosts ${host}`)).not.toContain(named);
  expect((await muster(hosts, `doctor ${SCOPE} -o json`)).stdout).toContain(named);
  await writeFstab("bind", "/srv");
  await expectPlan(`/etc/fstab names /srv for ${volume}`);
  await writeFstab("bind,noauto");
  await expectPlan("says noauto");
});

test("a mount unit counts once it is enabled", limit, async () => {
  const name = await runShell(`systemd-escape --path --suffix=mount ${volume}`);
  const text = `[Mount]\nWhat=/srv/vol\nWhere=${volume}\nOptions=bind\n[Install]\nWantedBy=local-fs.target\n`;
  await hosts.write(host, `${UNITS}/${name}`, text);
  await runShell("systemctl daemon-reload");
  await expectPlan("is not enabled");
  await runShell(`systemctl enable '${name}'`);
  await expectPlan();
  await runShell(`systemctl disable '${name}'; rm '${UNITS}/${name}'`);
});

test(
  "a folder under /run that nothing creates refuses a reboot, and with fstab and RuntimeDirectory it passes",
  limit,
  async () => {
    const mask = "/etc/tmpfiles.d/postgresql-common.conf";
    onTestFinished(async () => void (await runShell(`rm ${mask}`)));
    await writeFstab("bind");
    await expectPlan();
    await runShell(`ln -s /dev/null ${mask}`);
    await expectPlan("nothing creates /run/postgresql again");
    await addDropIn("[Service]\nRuntimeDirectory=postgresql");
    expect(await show(0, `${patch} --yes`)).not.toContain("-at-boot");
    expect(await runShell(`findmnt -no FSROOT ${volume}`)).toBe("/srv/vol");
  },
);

test("a volume that the unit mounts when it starts holds up neither the reboot nor the return", limit, async () => {
  await writeFstab("bind,noauto");
  await addDropIn(`[Unit]\nRequiresMountsFor=${volume}`);
  expect(await show(0, `${patch} --yes`)).not.toContain("-at-boot");
  await runShell("systemctl restart muster-agent");
  await waitForPlan("roll");
});

test("after an override the node is not started on the empty folder, and returns with its volume", limit, async () => {
  await expectPlan(`nothing mounts ${volume} at boot`);
  const [order] =
    /order\.\d+/.exec(await show(130, `${patch} --yes --detach --override mounted-at-boot:${host}`)) ?? [];
  // The order tries the return for some minutes before it pauses, since a volume may be mounted late.
  await until("the return is refused", WITHIN_MS, async () =>
    (await muster(hosts, `why ${order} -o json`)).stdout.includes(`${host} has no data in ${volume}`),
  );
  console.log((await muster(hosts, `why ${order}`)).stdout);
  expect(await runShell(`ls -A ${volume}; systemctl is-active ${unit} || true`)).toBe("inactive");
  await mountByHand();
  await show(0, `watch ${order}`);
  await expectNoHarm();
});

test("a replaced disk is filled on a person's word", limit, async () => {
  expect(await show(3, `host drain ${host} --yes`)).toContain(`nothing mounts ${volume} at boot`);
  await show(0, `host drain ${host} --yes --override mounted-at-boot:${host}`);
  await runShell(`rm -r ${await ask(hosts, "show data_directory")}`);
  expect(await show(3, `host return ${host} --yes`)).toContain("had data when Muster last stopped it");
  await show(0, `host return ${host} --yes --override data-missing:${host}`);
  await expectNoHarm();
});
