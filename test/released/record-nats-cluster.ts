/** Has three servers of MUSTER_NATS_SERVER write the stores that nats-stores.test.ts opens. */
import { execa } from "execa";
import { retryWhileUnavailable } from "../../controller/journal/retry-while-unavailable.ts";
import { ensureStreams } from "../../controller/journal/streams.ts";
import { journalSubject } from "../../shared/subjects.ts";
import { createNatsHosts } from "../support/nats-hosts.ts";
import { FIXTURES } from "./installation.ts";

await using hosts = await createNatsHosts(3);
const retryOptions = { signal: AbortSignal.timeout(120_000) };
const bus = await hosts.connect();
// A clean stop leaves a Raft snapshot, and a kill leaves a log behind it.
for (const [i, signal] of (["SIGINT", "SIGKILL"] as const).entries()) {
  await hosts.start();
  await retryWhileUnavailable(() => ensureStreams(bus, 3), retryOptions);
  for (let n = 10 * i + 1; n <= 10 * i + 10; n += 1)
    await retryWhileUnavailable(() => bus.create(journalSubject("shop.1", n), Buffer.from(`event ${n}`)), retryOptions);
  await Promise.all(hosts.all.map((host) => host.stop(signal)));
}
await execa`tar -czf ${FIXTURES}/nats-2.10-cluster.tar.gz -C ${hosts.dir} n0/store n1/store n2/store`;
