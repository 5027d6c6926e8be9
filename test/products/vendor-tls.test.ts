/** The agent's own probes with the bundled definitions of SingleStore and Ocient, and TLS options that the host pins. */
import { readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runProbe } from "../../agent/probes/run-probe.ts";
import { sqlPort } from "../../controller/rehearsal/simulator/products/singlestore/sql-port.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { loadProducts } from "../../shared/products/load-products.ts";
import type { Yield } from "../../shared/state/observation.ts";
import { calm, folder, node, ports, script } from "../agent/probes/support.ts";
import { makeAuthority } from "../support/certificates.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);

async function askProbe(product: string, role: string, probe: string, pinned: Record<string, string>): Promise<Yield> {
  const of = node({ product, roles: [role], digest: definitions.get(product)?.digest ?? "" });
  return (await runProbe(of, probe, ports({ definitions, pinnedOptions: { [product]: pinned } }), calm())).yields;
}

test.each([
  ["recovery", "leaf"],
  ["cluster", "master-aggregator"],
  ["placement", "master-aggregator"],
  ["needs", "master-aggregator"],
])("SingleStore's probe %s logs in from the password file, and with tlsCa only over TLS", async (probe, role) => {
  await using authority = await makeAuthority();
  const received: string[] = [];
  const server = sqlPort("s3cret", async (sql) => {
    received.push(sql);
    return { kind: "rows", columns: ["a"], rows: [] };
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const nodes = [{ memsqlId: "A".repeat(40), port: (server.address() as AddressInfo).port, isConnectable: true }];
  const root = folder();
  const pinned = {
    nodeTool: script(
      join(root, "memsqlctl"),
      `echo 'A newer version is available'; echo '${JSON.stringify({ nodes })}'`,
    ),
    user: userInfo().username,
    passwordFile: join(root, "password"),
  };
  writeFileSync(pinned.passwordFile, "s3cret\n");
  const overTls = await askProbe("singlestore", role, probe, { ...pinned, tlsCa: authority.ca });
  expect(overTls).toMatchObject({ result: "unknown", reason: expect.stringMatching(/TLS|secure/) });
  expect(received).toEqual([]);
  expect(await askProbe("singlestore", role, probe, pinned)).toMatchObject({ result: "seen" });
});

test.each(["queries", "segments"])("Ocient's probe %s gives pyocient the CA, and no login in argv", async (probe) => {
  const root = folder();
  const yields = await askProbe("ocient", "sql", probe, {
    systemctl: script(join(root, "systemctl"), "printf 'LoadState=loaded\\nActiveState=active\\n'"),
    pyocient: script(join(root, "pyocient"), `echo "$SSL_CERT_FILE $*" >${root}/received`),
    dsnParameters: "&tls=on",
    tlsCa: "/etc/ocient-ca.pem",
  });
  expect(yields).toMatchObject({ result: "seen" });
  expect(readFileSync(join(root, "received"), "utf8")).toContain(
    "/etc/ocient-ca.pem -c /etc/muster/pyocient -f json ocient://127.0.0.1:4050/system?force=true&tls=on SELECT",
  );
});
