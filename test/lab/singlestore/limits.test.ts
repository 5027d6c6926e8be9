/** What memsqld inherits from the command that starts it, judged by /proc. */
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { hostsAt } from "../hosts.ts";
import { muster } from "../install-muster.ts";
import { expectExit, waitUntilWhole } from "../power/configure.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { CLUSTER, HOSTS } from "./model.ts";

const WITHIN_MS = 10 * 60_000;
const LIMITS_FILE = "/etc/security/limits.d/memsql.conf";
const AGENT_FILE = "/etc/muster/agent.yaml";
/** Its agent runs commands without systemd. */
const DETACHED = "ss-leaf2";
const hosts = hostsAt(JSON.parse(process.env.MUSTER_LAB ?? ""));

const runScript = (host: string, script: string): Promise<string> => hosts.run(host, ["sh", "-ec", script]);
const readProcFile = (host: string, file: string): Promise<string> =>
  runScript(host, `cat /proc/$(pgrep -x memsqld)/${file}`);
/** Keep it below the agent's own hard limit: in a container, not even root can raise that. */
const setOpenFiles = (host: string, count: number): Promise<unknown> =>
  hosts.write(host, LIMITS_FILE, `memsql - nofile ${count}\n`);

describe("the limits of memsqld", { timeout: WITHIN_MS }, () => {
  beforeEach(async () => void (await waitUntilWhole(hosts)), WITHIN_MS);
  afterAll(async () => {
    await Promise.all(HOSTS.map((host) => hosts.run(host, ["rm", "-f", LIMITS_FILE])));
    await runScript(DETACHED, `sed -i '/^runner: detached/d' ${AGENT_FILE}; systemctl restart muster-agent`);
  }, WITHIN_MS);

  test("it has the nofile of limits.conf with either runner, although its user has no shell", async () => {
    await runScript(DETACHED, `printf '\\nrunner: detached\\n' >>${AGENT_FILE}; systemctl restart muster-agent`);
    await Promise.all(HOSTS.map((host) => setOpenFiles(host, 7777)));
    await waitUntilWhole(hosts);
    expect(await expectExit(hosts, 0, `restart ${CLUSTER} --yes`)).not.toMatch(/LOWER LIMITS|not compared/);
    for (const host of HOSTS) {
      expect(await hosts.run(host, ["getent", "passwd", "memsql"])).toMatch(/nologin$/);
      expect(await readProcFile(host, "cgroup")).toContain(host === DETACHED ? "muster-agent" : "start-node");
      expect(await readProcFile(host, "limits"), host).toMatch(/Max open files +7777 +7777 /);
    }
  });

  test("a start reports the node that had more before the stop", async () => {
    const before = /Max open files +(\d+)/.exec(await readProcFile("ss-leaf1", "limits"))?.[1];
    await expectExit(hosts, 0, `stop ${CLUSTER} --yes`);
    await setOpenFiles("ss-leaf1", 900);
    const runbook = await expectExit(hosts, 0, `plan start ${CLUSTER} -o runbook`);
    const asUser = /sudo (.*) \S+memsqlctl start-node/.exec(runbook)?.[1];
    expect(await runScript("ss-leaf1", `${asUser} cat /proc/self/limits`)).toMatch(/Max open files +900 /);
    const { verdict } = JSON.parse((await muster(hosts, ADMIN, `start ${CLUSTER} --yes -o json`, WITHIN_MS)).stdout);
    expect(verdict).toMatch(new RegExp(`ss-leaf1.*${before}.*900`));
    expect(await readProcFile("ss-leaf1", "limits")).toMatch(/Max open files +900 /);
  });
});
