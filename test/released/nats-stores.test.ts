/** Streams of earlier releases on today's NATS. state.test.ts opens the stores of single servers. */
import { execa } from "execa";
import { connect } from "nats";
import { expect, onTestFinished, test, vi } from "vitest";
import { ensureStreams, JOURNAL_STREAM, STATE_STREAM, stateStream } from "../../controller/journal/streams.ts";
import { isVersionBefore } from "../../shared/bus/evaluate-nats-version.ts";
import { ALL_JOURNAL, CONTROLLER_HEARTBEAT, journalSubject } from "../../shared/subjects.ts";
import { PATIENTLY } from "../security/fleet.ts";
import { createNatsHosts } from "../support/nats-hosts.ts";
import { FIXTURES } from "./installation.ts";

test("the stores of three servers of 2.10 open whole", { tags: ["long"] }, async () => {
  await using hosts = await createNatsHosts(3);
  await execa`tar -xzf ${FIXTURES}/nats-2.10-cluster.tar.gz --no-same-owner -C ${hosts.dir}`;
  await hosts.start();
  const bus = await hosts.connect();
  await vi.waitFor(() => ensureStreams(bus, 3), PATIENTLY);
  await vi.waitFor(() => bus.create(journalSubject("shop.1", 21), Buffer.from("event 21")), PATIENTLY);
  const stored = await vi.waitFor(() => Array.fromAsync(bus.readAll(JOURNAL_STREAM, ALL_JOURNAL)), PATIENTLY);
  expect(stored.map(({ bytes }) => String(Buffer.from(bytes)))).toEqual(
    Array.from({ length: 21 }, (_, i) => `event ${i + 1}`),
  );
});

test("the stream of reports is replaced once by an unsynced one, which an earlier controller accepts", async ({
  skip,
}) => {
  await using hosts = await createNatsHosts(1);
  await hosts.start();
  const [bus, nc] = [await hosts.connect(), await connect({ servers: hosts.urls })];
  onTestFinished(() => nc.close());
  skip(isVersionBefore(nc.info?.version ?? "", "2.15"), "this nats-server is older than the packaged one");
  const { expendable: _, ...earlier } = stateStream(1);
  await bus.ensureStream(earlier);
  await ensureStreams(bus, 1);
  await bus.put(CONTROLLER_HEARTBEAT, Buffer.from("beat"));
  await bus.ensureStream(earlier);
  await bus.ensureStream(stateStream(1));
  const { streams } = await nc.jetstreamManager();
  expect(await streams.info(STATE_STREAM)).toMatchObject({ config: { persist_mode: "async" }, state: { messages: 1 } });
});
