/** npm run bench -- paths: the CPU time in which a controller proves its paths to 5,000 hosts. One real agent answers for all, each time on a new TLS connection. */

import { emptyObservations, recordHeartbeat } from "../../controller/cluster/observations/observation-store.ts";
import { connectAgents } from "../../controller/runtime/agents/agents.ts";
import { provePaths } from "../../controller/runtime/agents/prove-paths.ts";
import { systemClock as clock } from "../../shared/clock.ts";
import { Certificates } from "../../shared/identity/certificates.ts";
import { TestFleet } from "../security/fleet.ts";

const MEASURED_MS = 60_000;
const fleet = await TestFleet.create(["h1"]);
const stop = new AbortController();
try {
  await fleet.startAgent("h1");
  const observations = emptyObservations();
  for (let i = 0; i < 5_000; i += 1) {
    const heartbeat = { host: `host-${i}`, beatMs: 3_600_000 } as never;
    recordHeartbeat(observations, { heartbeat, receivedAt: clock.now(), retained: false });
  }
  const { addressOf } = fleet;
  const certificates = new Certificates(fleet.certificateOf("c1"));
  let answers = 0;
  const describe = async () => {
    const agents = connectAgents({ addressOf, certificates, fence: () => ({ journal: "bench", epoch: 1 }) });
    const answer = await agents.describe("h1", true);
    answers += 1;
    return answer;
  };
  void provePaths({ agents: { describe }, addressOf, observations, leads: () => true, clock, signal: stop.signal });
  await clock.sleep(MEASURED_MS);
  const before = { answers, usage: process.cpuUsage() };
  await clock.sleep(MEASURED_MS);
  const { user, system } = process.cpuUsage(before.usage);
  console.log(
    `${answers - before.answers} answers in a minute took ${((user + system) / MEASURED_MS / 10).toFixed(1)}% of a core`,
  );
} finally {
  stop.abort();
  await fleet.remove();
}
