/** What a later agent process makes of a detached command's track. test/agent/api/agent.test.ts starts real ones. */
import { expect, test } from "vitest";
import { detachedRunner } from "../../../../agent/commands/execution/detached-runner.ts";
import type { Disk } from "../../../../agent/commands/ledger/disk.ts";
import { type Intent, newRecord, TRACK_OFFSET } from "../../../../agent/commands/ledger/record.ts";
import { systemClock } from "../../../../shared/clock.ts";

const INTENT: Intent = {
  ...{ kind: "intent", id: "c.1/0/n1/stop/1", cluster: "c", node: "n1", action: "stop" },
  ...{ argv: ["/bin/stop"], runner: "detached", boot: "b1", atMs: 1, ends: "exit" },
};
const BEGUN = "pid 70 1234\n";

interface Host {
  /** What each reading finds, the last one repeatedly. Null if the disk fails. */
  readonly tracks: (string | null)[];
  readonly boot?: string;
  /** When the present process 70 has started. */
  readonly startTicks?: string;
  readonly leftovers?: number[];
}

function find({ tracks, boot = "b1", startTicks, leftovers = [] }: Host) {
  const read = async (): Promise<Buffer> => {
    const track = tracks.length > 1 ? tracks.shift() : tracks[0];
    if (typeof track !== "string") throw new Error("EIO");
    const record = newRecord(INTENT);
    record.write(track, TRACK_OFFSET);
    return record;
  };
  const processes = {
    alive: (pid: number, ticks: string) => pid === 70 && ticks === startTicks,
    inSession: () => leftovers,
    children: () => [],
  };
  const disk = { read } as unknown as Disk;
  return detachedRunner({ disk, processes, boot, clock: systemClock, recordPath: (id) => id }).find(INTENT);
}

test.each<[string, Host, object]>([
  ["its shell runs", { tracks: [BEGUN], startTicks: "1234" }, { is: "running" }],
  ["it ended before a reboot", { tracks: [`${BEGUN}exit 3\n`], boot: "b2" }, { is: "exited", exitCode: 3 }],
  ["it ends between two readings", { tracks: [BEGUN, `${BEGUN}exit 0\n`] }, { is: "exited", exitCode: 0 }],
  ["its exit line is torn", { tracks: [`${BEGUN}exit 1`], startTicks: "1234" }, { is: "running" }],
  ["another process has its pid", { tracks: [BEGUN], startTicks: "9999" }, { is: "absent" }],
  [
    "its pid and start time recur after a reboot",
    { tracks: [BEGUN], boot: "b2", startTicks: "1234" },
    { is: "absent" },
  ],
  ["its shell was killed, and it runs on", { tracks: [BEGUN], leftovers: [71] }, { is: "unclear" }],
  ["its shell was never told to go", { tracks: [`${BEGUN}never\n`], startTicks: "1234" }, { is: "absent" }],
  ["its shell never came up", { tracks: [""] }, { is: "absent" }],
  ["its record cannot be read", { tracks: [null] }, { is: "unclear" }],
])("%s", async (_, host, found) => {
  expect(await find(host)).toMatchObject(found);
});
