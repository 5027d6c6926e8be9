/**
 * Whether a running member would return to its set. `me` is its name in rs.conf(); `setName`, `port` and `pids` are those of the running server.
 * Each part of the result serves one check. A part that could not be read has only `unread`, with the reason.
 */

import { join } from "node:path";
import { isReachedAt, resolveName } from "../../../inspection/addresses.ts";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { isOpenIn } from "../../../inspection/is-open-in.ts";
import { type Outcome, toOutcome } from "../../../parsers/outcome.ts";
import type { Result } from "../../../results/result.ts";
import { describeError } from "../../../text.ts";
import { type Configuration, listListeners, readConfiguration } from "../configuration.ts";
import { describeLogins } from "../key-file.ts";
import type { program, Results } from "../results.ts";

export const inspect: Inspection<Results["mongodb/rejoin"]> = async (
  host,
  { me = "", setName = "", port = "", pids = "" },
) => {
  const configuration = await readConfiguration(host);
  const explain = (error: unknown) => ({ unread: toOutcome([describeError(error)]).says });
  return {
    address: await checkAddress(host, configuration, me, Number(port)).catch(explain),
    data: await checkData(host, configuration, pids).catch(explain),
    logins: await describeLogins(host, configuration, setName).catch(explain),
    program: await describeProgram(host, configuration).catch(explain),
  };
};

async function checkAddress(
  host: InspectedHost,
  configuration: Configuration,
  me: string,
  runningPort: number,
): Promise<Outcome> {
  const { port, bindIp } = configuration;
  const [, name, listedPort] = /^(.+):(\d+)$/.exec(me) ?? [];
  if (name === undefined) throw new Error("it does not know its name in rs.conf()");
  if (port !== Number(listedPort)) {
    if (port === runningPort) throw new Error(`it listens on port ${port} and is known as ${me}, as behind NAT`);
    return toOutcome([`it is listed as ${me}, but net.port is ${port}`]);
  }
  const addresses = await resolveName(host, name);
  if (addresses.length === 0) return toOutcome([`it is listed as ${me}, but that name does not resolve on its host`]);
  const isReached = await isReachedAt(await listListeners(host, configuration), addresses, port);
  const resolved = name.includes(addresses.join()) ? "" : ` (${addresses.join(", ")})`;
  return toOutcome(isReached ? [] : [`it is listed as ${me}${resolved}, but net.bindIp is ${bindIp}`]);
}

async function checkData(host: InspectedHost, { dbPath }: Configuration, pids: string): Promise<Outcome> {
  if (await isOpenIn(host, pids, join(dbPath, "mongod.lock"))) return toOutcome([]);
  return toOutcome([`storage.dbPath is ${dbPath}, which does not contain the files that the running server uses`]);
}

/** A program opens data whose featureCompatibilityVersion is its own series, the one before, or the last major release. */
async function describeProgram(host: InspectedHost, { command }: Configuration): Promise<Result<typeof program>> {
  const { stdout } = await host.run([command.program, "--version"], command);
  const [major, minor] = /^db version v(\d+)\.(\d+)/m.exec(stdout)?.slice(1).map(Number) ?? [];
  if (major === undefined || minor === undefined) throw new Error("mongod --version printed no version");
  const series = `${major}.${minor}`;
  const oldest = series === "5.0" ? "4.4" : `${minor === 0 ? major - 1 : major}.0`;
  return { series, oldest, accepted: [oldest, ...(minor > 1 ? [`${major}.${minor - 1}`] : []), series] };
}
