/** The procedures of docs/controllers.md, on the admin's host and the hosts of a real Patroni. */
import { expect } from "vitest";
import type { Status } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { REPOSITORY } from "../hosts.ts";
import { installPart, muster } from "../install-muster.ts";
import { type Packages, packagesOf } from "../muster-packages.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { hosts } from "./operator.ts";

export const UNITS = "muster-nats muster-controller";
export const SOON = { timeout: 120_000, interval: 500 };
const WITHIN_MS = 6 * 60_000;

export const runShell = (host: string, script: string, input = "") =>
  hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS, input });

export async function runMuster(host: string, line: string, code = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, host, line, WITHIN_MS);
  if (line.startsWith("controller rep")) console.log(`${host}$ muster ${line}\n${stderr}\n${stdout}`);
  expect(exitCode, `${host}$ muster ${line}\n${stdout}\n${stderr}`).toBe(code);
  return stdout;
}

export const readStatus = async (host: string): Promise<Status> => JSON.parse(await runMuster(host, "status -o json"));

export const awaitHealthy = (host: string) =>
  expect
    .poll(() => readStatus(host), SOON)
    .toMatchObject({
      attention: [],
      degraded: "",
      clusters: [{ up: 3 }],
      redundancy: { survivesHostLoss: true, verifiedCopies: 3 },
    });

export async function addController(host: string, at = ADMIN, packages?: Packages): Promise<void> {
  if ((await hosts.exec(host, ["test", "-e", "/usr/bin/muster-controller"])).exitCode !== 0) {
    await runShell(host, "truncate --size=0 /root/.bashrc /root/.bash_profile");
    await installPart(hosts, host, "controller", packages ?? (await packagesOf(REPOSITORY)));
  }
  await runShell(host, `muster-controller join ${at}:7410`, await runMuster(at, `controller add ${host}`));
  await runShell(host, `systemctl enable --now ${UNITS}`);
}

/** As on a new host. Its agent stays. */
export const wipeController = (host: string) =>
  runShell(
    host,
    `systemctl disable --now ${UNITS}; find /var/lib/muster -mindepth 1 -maxdepth 1 ! -name agent -exec rm -r {} +; systemd-tmpfiles --create muster.conf`,
  );

/** Restarts the others until it leads. */
export async function makeLeader(host: string): Promise<void> {
  const findLeader = async () => {
    await awaitHealthy(host);
    return (await readStatus(host)).controller;
  };
  if ((await findLeader()) === host) return;
  const others =
    (await readStatus(host)).redundancy?.controllers.flatMap(({ name }) => (name === host ? [] : name)) ?? [];
  await Promise.all(others.map((other) => runShell(other, "systemctl stop muster-controller")));
  await expect.poll(() => readStatus(host), SOON).toMatchObject({ controller: host, degraded: "" });
  await Promise.all(others.map((other) => runShell(other, "systemctl start muster-controller")));
  expect(await findLeader()).toBe(host);
}

/** Returns a check that a controller still has all of it. */
export async function makeHistory(cluster: string) {
  await runMuster(ADMIN, `restart ${cluster} --yes`);
  for (const user of ["ann", "bob"])
    await runShell(
      ADMIN,
      `HOME=/root/${user} muster login ${ADMIN}:7410`,
      await runMuster(ADMIN, `user add ${user} --role operator`),
    );
  await runMuster(ADMIN, "user remove bob");
  const listEvents = async (host: string) =>
    (await runMuster(host, "audit export")).split("\n").map((line) => JSON.parse(line).hash);
  const events = await listEvents(ADMIN);
  return async (host: string) => {
    await expect.poll(() => readStatus(host), SOON).toMatchObject({ degraded: "", clusters: [{ name: cluster }] });
    await expect.poll(() => listEvents(host), SOON).toEqual(expect.arrayContaining(events));
    await runMuster(host, "audit verify");
    expect(await runMuster(host, "runs")).toContain(`${cluster}.1 `);
    const { members } = JSON.parse(await runMuster(host, "members -o json"));
    expect(members).toContainEqual(expect.objectContaining({ name: "ann", removed: false }));
    expect(members).toContainEqual(expect.objectContaining({ name: "bob", removed: true }));
  };
}

/** Cuts it off from the other controllers. It still reaches every agent, and they reach its NATS. Returns what undoes it. */
export async function isolateController(host: string): Promise<() => Promise<unknown>> {
  const rules = ["6222", "7410"].flatMap((port) => [`sport ${port}`, `dport ${port}`]);
  const change = (verb: string) =>
    runShell(host, rules.map((rule) => `ip rule ${verb} ipproto tcp ${rule} blackhole`).join(";"));
  await change("add");
  return () => change("del");
}

export async function loseEachHost(group: readonly string[], expectHistory: (host: string) => Promise<unknown>) {
  for (const lost of group) {
    const [survivor = "", other = ""] = group.filter((host) => host !== lost);
    await hosts.crash(lost);
    await expect.poll(() => runMuster(survivor, "status --check", 1), SOON).toContain(`Controller ${lost}:`);
    await expectHistory(survivor);
    expect(await runMuster(survivor, `ok-to-stop ${other} -o json`, 3)).toContain("muster-majority");
    await hosts.start(lost);
    if (lost !== ADMIN) await runShell(lost, "systemctl start --no-block etcd patroni");
    await awaitHealthy(survivor);
  }
}
