/** A restart under constant writes. With `--tls` the engines speak only TLS, and require a client certificate. */
import { beforeEach, expect, test } from "vitest";
import { TLS } from "../certificates.ts";
import { readVariant } from "../variant.ts";
import { CLUSTER, HOSTS, type Host, ROLES } from "./hosts.ts";
import { muster } from "./muster.ts";
import { missingRows } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { commandsSince } from "./vendor.ts";

const MINUTE = 60_000;
const hosts = sharedCluster();

const PING = `import http.client, ssl, sys
if sys.argv[1] == "http": connection = http.client.HTTPConnection("127.0.0.1", 10502)
else:
    context = ssl.create_default_context(cafile="${TLS.ca}")
    if sys.argv[1] == "certificate": context.load_cert_chain("${TLS.clientCert}", "${TLS.clientKey}")
    connection = http.client.HTTPSConnection("127.0.0.1", 10502, context=context)
connection.request("GET", "/ping")
sys.exit(connection.getresponse().status != 200)`;

/** The ways in which a client gets an answer from the host's engine. */
async function listAnswering(host: Host): Promise<string[]> {
  const ways = ["http", "https", "certificate"];
  const results = await Promise.all(ways.map((way) => hosts.exec(host, ["python3", "-c", PING, way])));
  return ways.filter((_, i) => results[i]?.exitCode === 0);
}

beforeEach(() => restore(hosts), 10 * MINUTE);

test("a restart ends with every engine answering, and no acknowledged row is lost", {
  timeout: 20 * MINUTE,
}, async () => {
  const began = Date.now() / 1000;
  const { exitCode, stdout, stderr } = await muster(hosts, `restart ${CLUSTER} --yes`, 18 * MINUTE);
  expect(exitCode, stdout + stderr).toBe(0);
  const commands = await commandsSince(hosts, began);
  for (const host of HOSTS) {
    expect(commands.filter((one) => one.host === host).map(({ name }) => name)).toEqual([
      "atscale_stop",
      "atscale_start",
    ]);
    if (ROLES[host] !== "coordinator")
      expect(await listAnswering(host)).toEqual([readVariant().tls ? "certificate" : "http"]);
  }
  expect(await missingRows(hosts)).toEqual([]);
});
