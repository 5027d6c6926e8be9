/** What a switchover would lose although every write survives: replication slots, and the continuity of the WAL archive. */
import { expect, test } from "vitest";
import { Recorded } from "../recorded.ts";

const record = (): Recorded => new Recorded("patroni", "replay-held");
const WORK = { backups: [], transactions: [], changes: [], consumers: [], slotless: [], slots: [] };
const ARCHIVER = { pid: 9, name: "postgres", unit: "patroni.service", contains: { archiver: true } };

const withSlot = (): Recorded =>
  record().add("pg-1", "work", { ...WORK, slots: [{ name: "feed", kind: "logical", active: false, client: "" }] });

const withArchive = (state: string): Recorded =>
  record()
    .add("pg-1", "servers", { processes: [ARCHIVER] })
    .add("pg-1", "processes", { processes: [ARCHIVER] })
    .add("pg-1", "archiver", { state, says: "6 files wait" });

test.each([
  ["slots-kept", withSlot],
  ["archive-whole", () => withArchive("failing")],
])("%s refuses a switchover until it is overridden, and no stop or restart", (rule, open) => {
  const listRules = (...request: Parameters<Recorded["plan"]>) =>
    open()
      .plan(...request)
      .refused.map((refusal) => refusal.rule);
  expect(listRules("roll", ["successor-replays"])).toEqual([rule]);
  expect(listRules("roll", ["successor-replays", `${rule}:pg-1`])).toEqual([]);
  expect([...listRules("stop"), ...listRules("restart")]).not.toContain(rule);
});

test("a slot that Patroni does not keep is no alarm, and an archive that is only behind refuses nothing", () => {
  expect(withSlot().listProblems()).toEqual(record().listProblems());
  expect(withArchive("behind").plan("roll", ["successor-replays"]).refused).toEqual([]);
});
