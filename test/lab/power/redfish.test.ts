/** The real fence_redfish against a BMC with a self-signed certificate, on the rack's loopback. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connectPower } from "../../../controller/runtime/agents/power-devices.ts";
import { powerSchema } from "../../../shared/config/power.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";
import { hostsAt } from "../hosts.ts";
import { LONG } from "../patroni/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { until } from "../until.ts";
import { BMC_LOGIN, RACK } from "./bmcs.ts";

const hosts = hostsAt(JSON.parse(process.env.MUSTER_LAB ?? ""));
const PORT = 8443;
const REQUESTS = "/run/redfish-requests";
const BMC = `
import http.server, os, ssl
os.system("openssl req -x509 -newkey ed25519 -nodes -keyout /run/bmc.key -out /run/bmc.pem -subj /CN=bmc -addext subjectAltName=IP:127.0.0.1")
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with open("${REQUESTS}", "a") as log: print(self.headers["Authorization"], file=log)
        self.send_response(200); self.end_headers(); self.wfile.write(b'{"PowerState": "On"}')
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/run/bmc.pem", "/run/bmc.key")
server = http.server.HTTPServer(("127.0.0.1", ${PORT}), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True)
open("${REQUESTS}", "w").close()
server.serve_forever()`;

test("a BMC that is not trusted gets the password only if ssl_insecure is on", LIMIT, async () => {
  onTestFinished(async () => void (await hosts.exec(RACK, ["sh", "-c", `systemctl stop redfish; rm ${REQUESTS}`])));
  await hosts.write(RACK, "/root/redfish.py", BMC);
  await hosts.run(RACK, ["systemd-run", "--collect", "--unit=redfish", "python3", "/root/redfish.py"]);
  const readRequests = () => hosts.exec(RACK, ["cat", REQUESTS]);
  await until("the BMC listens", LONG.deadlineMs, async () => (await readRequests()).exitCode === 0);
  const folder = createTemporaryFolder();
  const [agent, password] = [join(folder, "fence"), join(folder, "password")];
  const words = [...hosts.entering(RACK), "/usr/sbin/fence_redfish"].map((word) => `'${word}'`);
  writeFileSync(agent, `#!/bin/sh\nexec ${words.join(" ")}\n`, { mode: 0o755 });
  writeFileSync(password, BMC_LOGIN.password);
  const readStatus = (ssl_insecure: unknown) => {
    const options = { ip: "127.0.0.1", ipport: PORT, username: BMC_LOGIN.username, systems_uri: "/1", ssl_insecure };
    const config = powerSchema.parse({ devices: { bmc: { agent, options, secretFiles: { password } } } });
    return connectPower(config).devices.call("bmc", "status");
  };

  for (const off of [false, 0, "no"]) expect(await readStatus(off), `${off}`).toMatchObject({ is: "unknown" });
  expect((await readRequests()).stdout).toBe("");
  expect(await readStatus(true)).toEqual({ is: "on" });
  expect((await readRequests()).stdout).toContain(btoa(`${BMC_LOGIN.username}:${BMC_LOGIN.password}`));
});
