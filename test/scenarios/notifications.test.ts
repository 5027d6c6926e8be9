/** Real controllers tell a webhook about a run, one after the other. */
import { afterAll, expect, test } from "vitest";
import { eventually, rehearsed } from "../support/rehearsed.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { startWebhooks } from "../support/webhooks.ts";
import { ONE_ENGINE } from "./atscale-clusters.ts";

const webhooks = await startWebhooks();
afterAll(() => webhooks[Symbol.asyncDispose]());

const receivers = { program: { type: "json", url: `${webhooks.url}/hook`, events: ["paused", "finished"] } };
const onePair = sharedScene(rehearsed, { text: ONE_ENGINE, settings: { notifications: { receivers } } });
const told = () => webhooks.arrived.map(({ body }) => body as { id: string; over: boolean });

test(
  "what one controller could not send before it died is sent by the next, and nothing that was taken is sent again",
  { tags: ["long"], timeout: 300_000 },
  onePair("up", async (scene) => {
    webhooks.arrived.length = 0;
    webhooks.answers.set("/hook", { status: 503, body: "" });
    const { run } = await scene.begin("stop");
    await scene.ask("pause");
    await eventually("the first controller tries to tell of the pause", () => told().length > 0);
    await scene.stage.controller.kill();
    const before = told().length;
    webhooks.answers.clear();
    await scene.stage.restartController();
    await eventually("the next one tells of it", () => told().length > before);
    await scene.ask("abort");
    expect((await scene.settled()).state).toBe("aborted");
    await eventually("the end is told", () => told().some(({ id }) => id.endsWith("/ended")));
    expect(
      told()
        .slice(before)
        .map(({ id, over }) => [id, over]),
    ).toEqual([
      [`${run?.id}/paused/1`, false],
      [`${run?.id}/paused/1`, true],
      [`${run?.id}/ended`, false],
    ]);
  }),
);
