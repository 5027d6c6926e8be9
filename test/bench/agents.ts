/**
 * Runs several real agents in one process, each with its own ledger, gRPC server and NATS connection. Writes their addresses to a file, as
 * {HOST: address:port}.
 *
 *     node test/bench/agents.ts ADDRESSES_FILE CONFIG...
 */
import { writeFileSync } from "node:fs";
import { LiveConfig } from "../../agent/live-config.ts";
import { runAgent } from "../../agent/run-agent.ts";
import { loadAgentConfig } from "../../shared/config/load-agent-config.ts";
import { createLogger } from "../../shared/log.ts";

const [addressesFile = "", ...files] = process.argv.slice(2);
const stopping = new AbortController();
process.on("SIGTERM", () => stopping.abort());
const addresses: Record<string, string> = {};
const lives: Promise<void>[] = [];
for (const file of files) {
  const { config, sources } = loadAgentConfig(file);
  const log = createLogger(config.logLevel, { service: "muster-agent", host: config.host });
  // One after the other, because each first creates 64 fsynced blocks in its ledger.
  await new Promise<void>((resolve, reject) => {
    lives.push(
      runAgent(new LiveConfig({ config, sources }), log, stopping.signal, ({ host, address }) => {
        addresses[host] = address;
        resolve();
      }).catch(reject),
    );
  });
}
writeFileSync(addressesFile, JSON.stringify(addresses));
console.log(JSON.stringify({ ready: true }));
await Promise.all(lives);
process.exit(0);
