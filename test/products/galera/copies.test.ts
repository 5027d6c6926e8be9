/** What Muster makes of the disks of stopped Galera members, and when it recovers a position. */
import { expect, test } from "vitest";
import { seen, unknown } from "../../../agent/probes/probe-answer.ts";
import { whyNotProbed } from "../../../agent/probes/run-probe.ts";
import { captureReader } from "../../../controller/cluster/plan/capture-reader.ts";
import {
  captureCrashed,
  captureRunning,
  captureStopped,
  definition,
  fail,
  formatRefusals,
  type Outputs,
  planFrom,
  print,
  printPorts,
  printProcesses,
  printState,
  printUnit,
  UUID,
  ZERO,
} from "./captured.ts";

const SURVIVORS = [captureCrashed(`${UUID}:451`), captureCrashed(`${UUID}:450`)];
const EMPTY = { ...captureCrashed(`${ZERO}:-1`), saved: printState(-1, 1, ZERO) };
const NO_FILE = fail("/usr/bin/cat: /var/lib/mysql/grastate.dat: No such file or directory\n");
const LOCKED = `Warning: /usr/bin/my_print_defaults: unknown option '--loose-skip-networking'
WSREP: Failed to start mysqld for wsrep recovery: '2026-12-25  0:31:41 0 [Warning] Changed limits: max_open_files: 1024
2026-12-25  0:32:11 0 [ERROR] InnoDB: Unable to lock ./ibdata1 error: 11
2026-12-25  0:32:11 0 [ERROR] Aborting'`;

test("an empty copy is refused as the first, and the newest is advised", () => {
  expect(formatRefusals(planFrom("start", [EMPTY, ...SURVIVORS], "db-1"))).toMatch(/db-1.*empty.*--leader db-2/s);
  expect(planFrom("start", [EMPTY, ...SURVIVORS], "db-2").refused).toEqual([]);
});

test("a copy that crashed in a schema change is not taken for empty, and its position is shown", () => {
  const interrupted = { ...captureCrashed(`${UUID}:460`), saved: printState(-1, 0, ZERO) };
  expect(formatRefusals(planFrom("start", [interrupted, ...SURVIVORS]))).toContain("schema change");
  expect(planFrom("start", [interrupted, ...SURVIVORS], "db-2").notes.join()).toContain(`up to ${UUID}:460`);
});

test("in GTID mode the seqno decides, not the GTID behind it", () => {
  const made = planFrom("start", [captureCrashed(`${UUID}:449,0-1-900`), captureCrashed(`${UUID}:451,0-1-402`)]);
  expect(made).toMatchObject({ refused: [], bindings: { first: { node: "db-2" } } });
});

test.each<[string, Outputs]>([
  ["is the data volume mounted", { saved: NO_FILE }],
  ["it has no valid uuid", { saved: print("") }],
  ["it has no valid safe_to_bootstrap", { saved: print(`uuid: ${UUID}\nseqno: 999`) }],
  ["Unable to lock ./ibdata1 error: 11 (another MariaDB process", { recovered: fail(LOCKED) }],
  ["check wsrep_on", { recovered: print("\n") }],
  ["no UUID:SEQNO", captureCrashed(`${UUID}:`)],
  ["has no seqno for the cluster", captureCrashed(`${ZERO}:999`)],
  ["has no seqno", captureCrashed(`${UUID}:-1`)],
])("a copy that cannot be read is refused with its cause: %s", (cause, damage) => {
  const made = planFrom("start", [{ ...captureStopped(-1), ...damage }, ...SURVIVORS], "db-1");
  expect(formatRefusals(made)).toContain(cause);
});

test("the member that left last does not silently join a cluster that was started without it", () => {
  const alone = captureRunning({ members: [{ name: "db-2" }] });
  expect(planFrom("start", [captureStopped(40, 1), alone]).refused).toMatchObject([{ rule: "may-have-diverged" }]);
  for (const joiner of [captureStopped(40), EMPTY, { ...captureStopped(40), saved: NO_FILE }])
    expect(planFrom("start", [joiner, alone]).refused).toEqual([]);
});

test.each<[string, Outputs, boolean]>([
  ["after a crash", {}, true],
  ["after a clean stop", { saved: printState(40) }, false],
  ["without grastate.dat", { saved: NO_FILE }, false],
  ["while the unit starts", { unit: printUnit("activating") }, false],
  ["beside an open port", { ports: printPorts(4567) }, false],
  ["beside a server without ports", { processes: printProcesses("session-4.scope") }, false],
  ["if processes cannot be seen", { processes: fail("") }, false],
])("whether the recovery runs %s", async (_, differences, runs) => {
  const outputs = { ...captureStopped(-1), processes: printProcesses(), ...differences };
  const read = captureReader({ cluster: "shop", taken: 0, nodes: { n: outputs } }, definition);
  const { recovered } = definition.probes;
  if (!recovered) throw new Error("no probe recovered");
  const reason = await whyNotProbed(recovered, {
    node: { node: "n", roles: ["member"], keys: { id: null, port: null, member: null } },
    host: "n",
    options: { otherUnits: [] },
    probes: Object.keys(definition.probes),
    readProbe: async (probe) => {
      const reading = read("n", probe);
      return { yields: reading.seen ? seen(reading.value) : unknown(reading.reason) };
    },
  });
  expect(reason === null).toBe(runs);
});
