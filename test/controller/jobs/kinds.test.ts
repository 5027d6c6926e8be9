/** The engine, the API and the advice know a kind of job only by its row. Judged by the commands that the simulated hosts ran. */
import { expect, test } from "vitest";
import { DRAIN } from "../../../controller/jobs/drain/kind.ts";
import type { JobKind } from "../../../controller/jobs/engine/kind.ts";
import { JOB_KINDS } from "../../../controller/jobs/kinds.ts";
import { modelFleet, openCli } from "../../scenarios/drain/virtual-cli.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { TOY } from "./toy/kind.ts";

async function open(kinds: readonly JobKind[]) {
  const fleet = modelFleet(
    loadBundled("etcd"),
    writeCluster("db", "etcd", { a: ["member"], b: ["member"], c: ["member"] }),
  );
  fleet.controller.kinds = kinds;
  const cli = await openCli(fleet);
  return { ...cli, listRan: () => cli.commands().flatMap((command) => / (stop|start)$/.exec(command)?.[1] ?? []) };
}

test("a new kind needs one folder and one row", async () => {
  const { session, exits, listRan } = await open([...JOB_KINDS, TOY]);
  await session.call("StartOrder", { verb: "bounce", clusters: ["db"], who: "ann" });
  await exits(0, "pause order.1");
  const { pause } = await session.call("GetOrder", { order: "order.1" });
  expect(pause?.choices.map(({ command }) => command)).toEqual(["muster resume order.1"]);
  await session.call("AskOrder", { order: "order.1", what: "resume", who: "ann" });
  expect(await exits(0, "watch order.1")).toContain("Bounced db");
  expect(listRan()).toEqual(["stop", "stop", "stop", "start", "start", "start"]);
});

test("without its row a kind is refused, and the others work", async () => {
  const { exits, listRan } = await open(JOB_KINDS.filter((kind) => kind !== DRAIN));
  await exits(2, "host drain b --yes");
  expect(listRan()).toEqual([]);
  await exits(0, "stop db --within 10m --yes");
  expect(listRan()).toEqual(["stop", "stop", "stop"]);
});
