/** Two of three nats-servers are lost for good: the third goes on alone, with the journal that it has on its disk. */
import { readdirSync } from "node:fs";
import { connect } from "nats";
import { expect, test, vi } from "vitest";
import { ensureStreams, JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import { journalSubject } from "../../shared/subjects.ts";
import { natsScene } from "../support/nats.ts";
import { PATIENTLY } from "./fleet.ts";

const EVENTS = 20;

/** How many events the two followers still lack. */
async function behind(servers: string | undefined): Promise<number[]> {
  const connection = await connect({ servers: servers ?? "" });
  const { cluster } = await (await connection.jetstreamManager()).streams.info(JOURNAL_STREAM);
  await connection.close();
  return (cluster?.replicas ?? []).map(({ current, lag }) => (current ? (lag ?? 0) : Number.NaN));
}

test("without its group, and with nats.replicas: 1, the server that is left has the whole journal", {
  tags: ["long"],
}, async () => {
  await using scene = await natsScene();
  const servers = await scene.startCluster();
  const group = await scene.connect(...servers);
  await vi.waitFor(() => ensureStreams(group, 3), PATIENTLY);
  for (let n = 1; n <= EVENTS; n += 1)
    await vi.waitFor(() => group.create(journalSubject("shop.1", n), Buffer.from(`event ${n}`)), PATIENTLY);
  await group.close();
  await vi.waitFor(async () => expect(await behind(servers[0]?.url)).toEqual([0, 0]), PATIENTLY);
  await Promise.all(servers.map((server) => server.stop("SIGKILL")));
  // Any of the three folders, now without the other servers in its configuration.
  const alone = await scene.connect(await scene.start(readdirSync(scene.directory)[0]));
  await ensureStreams(alone, 1);
  const last = await alone.last(JOURNAL_STREAM, journalSubject("shop.1", EVENTS));
  expect(Buffer.from(last?.bytes ?? []).toString()).toBe(`event ${EVENTS}`);
  expect(await alone.create(journalSubject("shop.1", EVENTS + 1), Buffer.from("next"))).toBe("created");
});
