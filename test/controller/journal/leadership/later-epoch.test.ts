/** NATS may lose the claim of an epoch and keep an event that its leader wrote. */
import { expect, test } from "vitest";
import { encodeBody } from "../../../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM } from "../../../../controller/journal/streams.ts";
import { journalSubject } from "../../../../shared/subjects.ts";
import { atscaleScene } from "../../../simulation/cases/scenes.ts";
import { THREE } from "../../../simulation/products/atscale.ts";

test.each([2, 5])("a run with an event of the unclaimed epoch %i continues only in a later one", async (epoch) => {
  const { fleet } = atscaleScene({ nodes: THREE });
  await fleet.start("stop");
  await fleet.journalled("the roll call ends", ({ type }) => type === "phase-ended");
  fleet.crash();
  await fleet.pass(1_000);
  const { atMs } = fleet.events().at(-1) ?? {};
  const event = { type: "epoch-began", epoch, controller: "other", token: epoch * 2 ** 32 + 1_000, atMs };
  const body = encodeBody({ instance: "other", epoch }, event);
  fleet.stage.nats.create(JOURNAL_STREAM, journalSubject(fleet.run.id, fleet.log.length + 1), Buffer.from(body));
  fleet.controller.kill = () => fleet.takeOver();
  fleet.takeOver();
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
  expect(fleet.events().flatMap((one) => (one.type === "epoch-began" ? one.epoch : []))).toEqual([epoch + 1]);
});
