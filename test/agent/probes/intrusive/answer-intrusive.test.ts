/** Intrusive probes with real processes, judged by the file in which each execution leaves a line. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { expect, test } from "vitest";
import { systemClock } from "../../../../shared/clock.ts";
import { readProcStat, startTicksOf } from "../../../../shared/proc-stat.ts";
import { openAgent } from "../../support/local-agent.ts";
import { definition, folder, node, script, until } from "../support.ts";

const RUNNING = { yields: { result: "unknown", reason: expect.stringMatching(/^still running: .*replays its log/) } };
const POSTPONED = { yields: { notAsked: true, reason: expect.stringMatching(/^not run yet/) } };
const at = (position: number) => ({ yields: { value: { position } } });

function createHost(within = "1m") {
  const root = folder();
  mkdirSync(`${root}/data`);
  const write = (file: string, text = "") => writeFileSync(`${root}/${file}`, text);
  write("data/position", '{"position":7}');
  write("runs");
  const server = `toyd${process.pid}`;
  copyFileSync("/bin/sh", `${root}/${server}`);
  const wait = `while [ -e ${root}/hold ]; do sleep 0.02; done`;
  const recover = script(
    `${root}/recover`,
    `cd ${root}; ./${server} -c 'echo $$ >>runs; ${wait}'; touch data/log; [ ! -e broken ] && cat data/position`,
  );
  const toy = definition({
    actions: { start: { run: ["/bin/sh", "-c", `touch ${root}/started; ${wait}`] } },
    probes: {
      lock: { file: `${root}/lock` },
      servers: { processes: { named: [server] } },
      recovered: {
        run: ["/bin/bash", recover],
        format: "json",
        within,
        intrusive: "replays its log",
        keptUntilChanged: [`${root}/data/position`],
        askIf: { probe: "lock", that: "!lock.exists" },
      },
    },
  });
  const time = { skippedMs: 0 };
  const clock = { ...systemClock, now: () => systemClock.now() + time.skippedMs };
  return {
    root,
    write,
    time,
    remove: (file: string) => rmSync(`${root}/${file}`),
    runs: () => readFileSync(`${root}/runs`, "utf8").split("\n").slice(0, -1).map(Number),
    open: (boot?: string, observeOnly = false) => openAgent(`${root}/state`, toy, boot, clock, observeOnly),
  };
}

async function recover(agent: Awaited<ReturnType<typeof openAgent>>) {
  await agent.probe("recovered", true);
  await until("the end of the probe", () => !agent.intrusive.running);
  return await agent.probe("recovered", true);
}

test("an agent that only observes never runs it, and says why", async () => {
  const host = createHost();
  const answer = await recover(await host.open(undefined, true));
  expect(answer.yields).toMatchObject({ result: "unknown", reason: expect.stringContaining("observeOnly") });
  expect(host.runs()).toEqual([]);
});

test("only a start runs it, and its result serves everybody until the data change or the host reboots", async () => {
  const host = createHost();
  const agent = await host.open();
  expect(await agent.probe("recovered")).toMatchObject(POSTPONED);
  expect(await recover(agent)).toMatchObject(at(7));
  expect(await agent.probe("recovered")).toMatchObject(at(7));
  expect(host.runs()).toHaveLength(1);
  const { atime, mtime } = statSync(`${host.root}/data/position`);
  host.write("data/position", '{"position":3}');
  utimesSync(`${host.root}/data/position`, atime, mtime);
  expect(await agent.probe("recovered")).toMatchObject(POSTPONED);
  expect(await recover(agent)).toMatchObject(at(3));
  await agent.stop();
  expect(await (await host.open("boot-2")).probe("recovered")).toMatchObject(POSTPONED);
});

test("a reading from a moment ago does not admit it", async () => {
  const host = createHost();
  const agent = await host.open();
  await agent.probe("lock");
  host.write("lock");
  expect(await recover(agent)).toMatchObject({ yields: { notAsked: true } });
  expect(host.runs()).toEqual([]);
});

test("nothing runs beside it and its server is no started node, also for the next agent process", async () => {
  const host = createHost();
  host.write("hold");
  let agent = await host.open();
  await Promise.all([agent.probe("recovered", true), agent.probe("recovered", true)]);
  await until("its server", () => host.runs().length > 0);
  for (let round = 0; round < 2; round += 1) {
    expect(await agent.probe("recovered", true)).toMatchObject(RUNNING);
    expect(await agent.probe("recovered", true, node({ cluster: "other" }))).toMatchObject(POSTPONED);
    expect(await agent.probe("servers")).toMatchObject({ yields: { value: { processes: [] } } });
    await expect(agent.execute("start")).rejects.toMatchObject({ code: "node-busy" });
    await agent.stop();
    agent = await host.open();
  }
  expect(existsSync(`${host.root}/started`)).toBe(false);
  host.remove("hold");
  expect(await recover(agent)).toMatchObject(at(7));
  expect(host.runs()).toHaveLength(1);
  await agent.execute("start");
  await agent.readOutput("start");
  expect(existsSync(`${host.root}/started`)).toBe(true);
});

test("it waits for a command, also for one that is only being accepted or that an earlier agent process started", async () => {
  const host = createHost();
  host.write("hold");
  const first = await host.open();
  const [answer] = await Promise.all([first.probe("recovered", true), first.execute("start")]);
  expect(answer).toMatchObject(POSTPONED);
  await first.stop();
  const next = await host.open();
  expect(await recover(next)).toMatchObject(POSTPONED);
  host.remove("hold");
  await until("its turn", async () => (await recover(next)).yields.result === "seen");
});

test("data that changed after its end, while no agent ran, void its result", async () => {
  const host = createHost();
  host.write("hold");
  const first = await host.open();
  await first.probe("recovered", true);
  await until("its server", () => host.runs().length > 0);
  const session = readProcStat(host.runs()[0] ?? 0)?.session ?? 0;
  await first.stop();
  host.remove("hold");
  await until("its end", () => startTicksOf(session) === null);
  host.write("data/position", '{"position":9}');
  expect(await recover(await host.open())).toMatchObject(at(9));
});

test("a failure is shown first, however late, and tried again afterwards", async () => {
  const host = createHost();
  host.write("broken");
  const agent = await host.open();
  await agent.probe("recovered", true);
  await until("its end", () => !agent.intrusive.running);
  host.time.skippedMs += 3_600_000;
  host.remove("broken");
  expect(await recover(agent)).toMatchObject({ yields: { reason: expect.stringContaining("exited with 1") } });
  host.time.skippedMs += 60_000;
  expect(await recover(agent)).toMatchObject(at(7));
});

test("at the deadline its server is killed too", async () => {
  const host = createHost("1s");
  host.write("hold");
  expect(await recover(await host.open())).toMatchObject({ yields: { reason: expect.stringContaining("deadline") } });
  expect(host.runs().filter((pid) => startTicksOf(pid) !== null)).toEqual([]);
});
