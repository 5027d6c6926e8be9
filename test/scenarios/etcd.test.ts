/**
 * A product defined only in YAML: three real members of etcd, the real controller, and one real agent per host. Judged by the
 * members themselves and by the calls of the stand-ins for systemctl, independent of Muster.
 */
import { expect, test } from "vitest";
import { type EtcdLab, etcdLab } from "../support/etcd/lab.ts";
import { commandLog, get, lead, put, raft, reach, systemctl } from "../support/etcd/members.ts";
import { watchedDuring } from "../support/etcd/watcher.ts";
import { eventually } from "../support/rehearsed.ts";
import { sharedUntilFailure } from "../support/shared-until-failure.ts";

/** For real servers on a busy machine; only detects hanging. */
const timeout = 600_000;
const MEMBERS = ["etcd-1", "etcd-2", "etcd-3"];

const onLab = sharedUntilFailure<EtcdLab>();
/** Every test leaves all members up; the last one leaves an agent dead. */
const inLab = (body: (lab: EtcdLab) => Promise<void>) => () => onLab(etcdLab, body);

test(
  "etcd is stopped and started, and what was written is still there",
  { tags: ["long"], timeout },
  inLab(async (lab) => {
    const [one, , three] = membersOf(lab);
    await put(one, "written before the stop");
    const before = (await commandLog(lab.dir)).length;

    await done(lab, "stop");
    expect(await Promise.all(lab.members.map(reach))).toEqual(["refused", "refused", "refused"]);
    await done(lab, "start");
    expect(await Promise.all(lab.members.map(reach))).toEqual(["healthy", "healthy", "healthy"]);

    expect(await get(three)).toBe("written before the stop");
    const asked = (await commandLog(lab.dir)).slice(before);
    const lastStop = asked.findLastIndex((line) => line.endsWith("stop ended"));
    const firstStart = asked.findIndex((line) => line.endsWith("start began"));
    expect(asked.filter((line) => line.endsWith("began")).toSorted()).toEqual(
      MEMBERS.flatMap((node) => [`${node} start began`, `${node} stop began`]),
    );
    expect(firstStart).toBeGreaterThan(lastStop);
  }),
);

test(
  "a roll takes one member at a time, the leader last, and a majority serves throughout",
  { tags: ["long"], timeout },
  inLab(async (lab) => {
    const [one] = membersOf(lab);
    await put(one, "written before the roll");
    // The first one in the cluster file leads, so that the expected order differs from the file's.
    const first = await leaderOf(lab);
    const own = (await raft(one)).id;
    if (first !== one.node) await lead(lab.member(first), one);
    await eventually("etcd-1 leads", async () =>
      (await Promise.all(lab.members.map(raft))).every(({ lead }) => lead === own),
    );
    const before = (await commandLog(lab.dir)).length;

    const watched = await watchedDuring(lab.members, () => done(lab, "roll"));

    expect(watched.looks).toBeGreaterThan(0);
    expect(watched.maxDown).toBeLessThanOrEqual(1);
    expect(watched.lost).toBe(0);
    expect((await commandLog(lab.dir)).slice(before)).toEqual(
      ["etcd-2", "etcd-3", "etcd-1"].flatMap((node) => [
        `${node} stop began`,
        `${node} stop ended`,
        `${node} start began`,
        `${node} start ended`,
      ]),
    );
    expect(await get(one)).toBe("written before the roll");
    // These hosts have no etcdctl.
    const events = await lab.events((await lab.settled()).id);
    expect(events.filter(({ action }) => action === "move-leader")).toMatchObject([{ node: "etcd-1" }]);
    expect(events.flatMap(({ remarks }) => remarks ?? [])).toContainEqual(
      expect.stringMatching(/^continued without move-leader/),
    );
  }),
);

test(
  "a roll that leaves a stopped member out is refused by the floor, which says what passes it; with an override it continues, and the run records it",
  {
    timeout,
  },
  inLab(async (lab) => {
    const leader = await leaderOf(lab);
    const [down = "", other = ""] = MEMBERS.filter((node) => node !== leader);
    await systemctl(lab.member(down), "stop");
    await eventually("the stopped member is seen", async () =>
      (await lab.plan("roll", { nodes: [other] })).refused.some(({ rule }) => rule === "member-floor"),
    );
    const before = (await commandLog(lab.dir)).length;

    const { plan, run } = await lab.start("roll", { nodes: [other, leader] });
    expect(run).toBeNull();
    expect(plan?.refused.map(({ rule, override }) => [rule, override]).toSorted()).toEqual(
      [other, leader].toSorted().map((node) => ["member-floor", `--override member-floor:${node}`]),
    );
    for (const { message, passesWhen } of plan?.refused ?? []) {
      expect(message).toContain(
        "needs a majority of the declared members healthy without it: 1 of 3 qualify, 2 needed",
      );
      expect(passesWhen).toBe("enough other members are seen healthy");
    }
    expect((await commandLog(lab.dir)).slice(before)).toEqual([]);

    const overridden = await lab.start("roll", { overrides: [`member-floor:${other}`], nodes: [other] });
    expect(overridden.plan?.refused).toEqual([]);
    const ended = await lab.settled();
    expect(ended.state, ended.sentence).toBe("done");
    expect((await commandLog(lab.dir)).slice(before).filter((line) => line.endsWith("began"))).toEqual([
      `${other} stop began`,
      `${other} start began`,
    ]);
    const [created] = await lab.events(ended.id);
    expect((created?.plan as { overridden?: string[] } | undefined)?.overridden).toEqual([
      expect.stringMatching(`^member-floor:${other}: `),
    ]);

    await systemctl(lab.member(down), "start");
    await eventually(
      "the member is back",
      async () => (await lab.plan("roll", { nodes: [other] })).refused.length === 0,
    );
  }),
);

test(
  "a member without an agent is unknown, and counts as down",
  { tags: ["long"], timeout },
  inLab(async (lab) => {
    const leader = await leaderOf(lab);
    const [silent = "", other = ""] = MEMBERS.filter((node) => node !== leader);
    await lab.agents.get(silent)?.kill();
    const before = (await commandLog(lab.dir)).length;
    const floors = async (without: string[]) =>
      (await lab.plan("roll", { without })).refused.filter(({ rule }) => rule === "member-floor");
    const rules = async () => (await lab.plan("roll")).refused.map(({ rule }) => rule);
    await eventually("the silence is seen", async () => (await rules()).includes("agent-silent"));

    expect(await rules()).toEqual(["agent-silent"]);
    expect((await floors([silent])).map(({ message }) => message).toSorted()).toEqual(
      [other, leader]
        .toSorted()
        .map((node) =>
          expect.stringMatching(`^${node} needs .*: 1 of 3 qualify, 2 needed; ${silent}: left out, counted as down`),
        ),
    );
    expect((await lab.start("roll")).run).toBeNull();
    expect((await commandLog(lab.dir)).slice(before)).toEqual([]);
    expect(await reach(lab.member(silent))).toBe("healthy");
  }),
);

async function done(lab: EtcdLab, verb: string): Promise<void> {
  const { plan } = await lab.start(verb);
  expect(plan?.refused).toEqual([]);
  const run = await lab.settled();
  expect(run.state, `${verb}: ${run.sentence}`).toBe("done");
}

async function leaderOf(lab: EtcdLab): Promise<string> {
  const said = await Promise.all(lab.members.map(async (member) => ({ node: member.node, ...(await raft(member)) })));
  const leader = said.find(({ id, lead }) => id === lead);
  if (!leader) throw new Error(`nobody leads: ${JSON.stringify(said)}`);
  return leader.node;
}

function membersOf(lab: EtcdLab) {
  const [one, two, three] = lab.members;
  if (!one || !two || !three) throw new TypeError("the lab has three members");
  return [one, two, three] as const;
}
