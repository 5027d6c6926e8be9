/**
 * Crashes in the middle of a restart. Judged by the simulator's own logs of commands and harm.
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { readSeals } from "../../controller/cli/commands/audit-journal.ts";
import { readJournalFolder } from "../../controller/journal/audit/journal-folder.ts";
import { verifyJournal } from "../../controller/journal/audit/verify-journal.ts";
import { eventually, rehearsed } from "../support/rehearsed.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { ALL_ROLES } from "./atscale-clusters.ts";

/** The vendor's order (S3 to S7), with e2 leading. */
const RESTART = [
  ...["q1", "e1", "e2", "c1"].map((node) => `${node} atscale_stop`),
  ...["c1", "e2", "e1", "q1"].map((node) => `${node} atscale_start`),
];

const allRoles = sharedScene(rehearsed, { text: ALL_ROLES, leader: "e2" });

test(
  "a restart continues by itself after the controller was killed at five different points, and nothing starts twice",
  { tags: ["long"], timeout: 300_000 },
  allRoles("up", async (scene) => {
    const { stage } = scene;
    const { run: begun } = await scene.begin("restart");
    const events = () => scene.events(begun?.id ?? "");
    const commands = async () => (await scene.begun()).length;
    const points: [string, () => Promise<boolean>][] = [
      ["while the first stop runs", async () => (await commands()) >= 1],
      [
        "right after a result, before its verification",
        async () => (await events()).filter((e) => e.type === "command-ended").length >= 2,
      ],
      ["while the leader stops", async () => (await commands()) >= 3],
      ["between stop and start", async () => (await events()).filter((e) => e.type === "phase-ended").length >= 5],
      ["while the leader settles", async () => (await events()).filter((e) => e.type === "command-ended").length >= 6],
    ];
    for (const [point, reached] of points) {
      await eventually(point, reached, async () => (await scene.run()).sentence);
      await stage.controller.kill();
      await stage.restartController();
    }
    const run = await scene.settled();
    expect(run.state, run.sentence).toBe("done");
    const judged = await stage.judge();
    expect(await scene.begun()).toEqual(RESTART);
    expect(judged.twice).toEqual([]);
    expect(judged.harm).toEqual([]);
    const epochs = (await events()).filter((e) => e.type === "epoch-began");
    expect(epochs).toHaveLength(5);
    const seals = await readSeals(stage.controller.logFile);
    expect(seals.map(({ log }) => log)).toContain(begun?.id);
    const { events: kept } = readJournalFolder(join(stage.dir, "controller"));
    expect(verifyJournal(kept, seals)).toMatchObject({ findings: [], notChained: [] });
  }),
);

test(
  "a command whose agent is killed continues, is not started twice, and its outcome is reported",
  { tags: ["long"], timeout: 300_000 },
  allRoles("up", async (scene) => {
    const { stage } = scene;
    const { run: begun } = await scene.begin("stop");
    await eventually("the replica's stop has begun", async () => (await scene.begun()).includes("e1 atscale_stop"));
    await stage.agents.get("e1")?.kill();
    await stage.restartAgent("e1");
    const run = await scene.settled();
    expect(run.state, run.sentence).toBe("done");
    const ended = (await scene.events(begun?.id ?? "")).filter(
      (e) => e.type === "command-ended" && String(e.id).includes("/e1/"),
    );
    expect(ended.map((e) => e.ended)).toEqual([{ outcome: "exited", code: 0 }]);
    const judged = await stage.judge();
    expect(await scene.begun()).toEqual(RESTART.slice(0, 4));
    expect(judged.twice).toEqual([]);
    expect(judged.harm).toEqual([]);
  }),
);
