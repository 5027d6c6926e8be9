/** Windows on real members of etcd, by the real CLI and the HTTP API. Judged by the calls of the stand-ins for systemctl. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { json, muster, started } from "../controller/cli/support/run-cli.ts";
import { WH_PAIR } from "../scenarios/singlestore-clusters.ts";
import { singlestoreScene } from "../simulation/cases/scenes.ts";
import { etcdLab } from "../support/etcd/lab.ts";
import { commandLog } from "../support/etcd/members.ts";
import { ask, cookieOf } from "../support/http-client.ts";
import { eventually } from "../support/rehearsed.ts";

test("a roll is refused during a freeze, waits for its end, and then restarts each member once", {
  timeout: 900_000,
}, async () => {
  await using lab = await etcdLab();
  const words = (line: string) => [...line.split(" "), "--controller", `unix:${lab.dir}/controller/api.sock`];
  const freeze = async (until: string) => {
    const [text, file] = [
      await readFile(join(lab.dir, "clusters/etcd-lab.yaml"), "utf8"),
      join(lab.dir, "frozen.yaml"),
    ];
    await writeFile(file, `${text}\nwindows: { zone: UTC, closed: ["2020-01-01 to ${until}"] }\n`);
    expect((await muster(words(`apply -f ${file}`))).exit).toBe(0);
  };
  const stops = async () => (await commandLog(lab.dir)).filter((line) => line.endsWith("stop began")).sort();
  await eventually("a roll would pass", async () => (await lab.plan("roll")).refused.length === 0);
  await freeze("2099-12-31");
  const refused = await muster(words("roll etcd-lab --yes"));
  expect([refused.exit, refused.stdout]).toEqual([3, expect.stringContaining("2100-01-01")]);
  expect((await muster(words("roll etcd-lab --yes --override window"))).exit).toBe(2);
  expect(json((await muster(words("windows etcd-lab -o json"))).stdout)).toEqual({
    windows: [{ opens: "2100-01-01T00:00:00.000Z", closes: null }],
  });

  const { origin, hash } = new URL((await muster(words("console"))).stdout);
  const session = await ask(`${origin}/v1/session`, {
    method: "POST",
    headers: { origin },
    body: { link: hash.replace("#link=", "") },
  });
  const headers = { origin, cookie: cookieOf(session) };
  const http = async (path: string, body?: object) =>
    (await ask(`${origin}/v1${path}`, { method: body ? "POST" : "GET", headers, body })).body;
  expect(await http("/clusters/etcd-lab/windows")).toMatchObject({
    openNow: false,
    windows: [{ opensMs: Date.UTC(2100, 0) }],
  });
  const stop = { clusters: ["etcd-lab"], verb: "stop", options: { inWindow: true } };
  await http("/orders", { ...stop, plan: (await http("/orders/plans", stop)).id });
  await eventually("the stop waits", async () => /frozen/.test((await http("/orders/order.1")).sentence));
  await http("/orders/order.1/abort", {});

  const rolling = started(words("roll etcd-lab --yes --in-window"));
  await eventually("the roll waits", async () => /frozen/.test((await http("/orders/order.2")).sentence));
  expect(await stops()).toEqual([]);
  await freeze(new Date(Date.now() + 60_000).toISOString().slice(0, 16));
  await eventually("the roll is done", async () => (await http("/orders/order.2")).state === "done");
  expect((await rolling).stdout).toContain("Waiting for the window that opens");
  expect(await stops()).toEqual(lab.members.map(({ node }) => `${node} stop began`));
});

test("a roll of SingleStore that can rest between nodes runs the same commands as one that cannot", async () => {
  const create = () => singlestoreScene({ text: WH_PAIR, faults: ["*:slow-recovery=8"], attachDelaySeconds: 4 });
  const [whole, cut] = [create(), create()];
  await whole.fleet.start("roll");
  await whole.fleet.settled();
  const { cluster } = await cut.fleet.plan("roll");
  const jobs = cut.fleet.controller.office?.jobs;
  const options = { overrides: [], without: [], leader: null, inWindow: true };
  void jobs?.start({
    clusters: [cluster],
    verb: "roll",
    options,
    pin: "",
    who: "ann",
    reason: "",
    ticket: "",
    onPause: "abort",
  });
  await cut.fleet.until(() => jobs?.all()[0]?.status.is === "ended", "the order ends");
  expect([jobs?.all()[0]?.steps.length, cut.begun()]).toEqual([4, whole.begun()]);
  expect(cut.hosts.harms).toEqual([]);
});
