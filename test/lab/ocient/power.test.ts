/** From running to powered off and back. Judged by the hosts' power, their journals and the simulator's record of harm. */
import { expect, test } from "vitest";
import { hostsAt, type Place } from "../hosts.ts";
import { untilPresent } from "../install-muster.ts";
import { listHostsOff, readPowerEvents, startBmcs } from "../power/bmcs.ts";
import { configurePower, expectExit, STAGGER_MS } from "../power/configure.ts";
import { recordedHarm } from "../stand-in/harm.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { CLUSTER, HOSTS, type Host, ROLES } from "./hosts.ts";

const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");
const hosts = hostsAt(place);
/** systemd's id of the message, also for a node that has quiesced before the kill. */
const STOPPED = "MESSAGE_ID=9d1aaa27d60140bd96365438aad20286";
const VENDOR_ORDER = ["administrator", "administrator", "administrator", "foundation", "foundation", "loader"];

const listRoles = (events: readonly { host: string; atMs: number }[]) =>
  events.toSorted((a, b) => a.atMs - b.atMs).map(({ host }) => ROLES[host as Host][0]);

/** When rolehostd ended before the host's last shutdown. */
async function readEnd(host: string): Promise<{ host: string; atMs: number }> {
  const log = await hosts.run(host, [
    "journalctl",
    "--quiet",
    "--output=short-unix",
    "UNIT=rolehostd.service",
    STOPPED,
  ]);
  expect(log, `the journal of ${host}`).not.toBe("");
  return { host, atMs: Number.parseFloat(log.split("\n").at(-1) ?? "") * 1000 };
}

test("Ocient is powered off, and on again in the vendor's order, staggered", LIMIT, async () => {
  await startBmcs(hosts, HOSTS);
  await configurePower(hosts, HOSTS);
  await untilPresent(hosts, ADMIN, HOSTS);
  const beganMs = Date.now();
  await expectExit(hosts, 0, `stop ${CLUSTER} --power-off --yes`);
  expect(await listHostsOff(hosts)).toEqual(HOSTS);
  await expectExit(hosts, 0, `start ${CLUSTER} --power-on --yes`);

  const { on = [], off = [], cut } = Object.groupBy(await readPowerEvents(hosts, beganMs), ({ event }) => event);
  const ends = await Promise.all(HOSTS.map(readEnd));
  expect(listRoles(ends)).toEqual(VENDOR_ORDER.toReversed());
  expect(Math.max(...ends.map(({ atMs }) => atMs))).toBeLessThan(off[0]?.atMs ?? 0);
  expect(cut).toBeUndefined();
  expect(listRoles(on)).toEqual(VENDOR_ORDER);
  const gaps = on.slice(1).map(({ atMs }, i) => Math.round(atMs - (on[i]?.atMs ?? 0)));
  console.log(`powered on: ${on.map(({ host }) => host)}, ${gaps} ms apart`);
  // Muster spaces the calls of the fence agent, whose own delay varies.
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(STAGGER_MS / 2);
  for (const host of HOSTS) await hosts.run(host, ["systemctl", "is-active", "rolehostd"]);
  await hosts.run("oc-ldr1", ["systemctl", "is-active", "lat"]);
  expect(await recordedHarm(place)).toEqual([]);
});
