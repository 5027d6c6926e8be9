/** Has a release write the state that state.test.ts opens: `node record-state.ts COMMIT`. See test/fixtures/released/README.md. */
import assert from "node:assert/strict";
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { execa } from "execa";
import { until } from "../lab/until.ts";
import { checkOutRelease } from "./checkout.ts";
import { FIXTURES, openInstallation } from "./installation.ts";

const TOOL = `#!/bin/sh
cd "\${0%/*}"
if [ "$1" = show ]; then echo "{\\"was\\": \\"$(cat "$2" 2>/dev/null || echo stop)\\"}"; exit; fi
echo "$1 $2" >> commands
while [ -e "hold-$2" ]; do sleep 0.1; done
echo "$1" > "$2"
echo "$1 of $2 has ended"
`;
/** A release stores a snapshot only after 5,000 events. */
const EARLY_SNAPSHOT = `import { registerHooks } from "node:module";
registerHooks({ load(url, context, next) {
  const loaded = next(url, context);
  if (url.endsWith("/event-store.ts")) loaded.source = String(loaded.source).replace("EVERY = 5_000", "EVERY = 10");
  return loaded;
} });`;

const release = process.argv[2] ?? "";
const checkout = await checkOutRelease(release);
process.env.MUSTER_NATS_SERVER = join(checkout, ".tools/usr/sbin/nats-server");
await using site = await openInstallation(release, checkout);
const write = (name: string, text: string | Buffer) => {
  mkdirSync(dirname(site.path(name)), { recursive: true });
  writeFileSync(site.path(name), text, { mode: 0o755 });
};
const muster = async (line: string, input = "") => {
  const { exitCode, stdout, stderr } = await site.muster(line, input);
  assert([0, 130].includes(exitCode ?? 1), `${line}: ${stdout}${stderr}`);
  return stdout;
};
const untilPlanned = () => until("a plan passes", 60_000, async () => !(await site.muster("plan stop shop")).failed);

write("host/toy", TOOL);
write(
  "products/toy/product.yaml",
  readFileSync(join(FIXTURES, "toy.yaml"), "utf8").replace(
    "/toy,",
    release === "8509c16" ? "$&" : "$& decidedBy: host,",
  ),
);
const nodes = Object.fromEntries(["a", "b", "c"].map((id) => [id, { roles: ["main"], host: "db", id }]));
write("clusters/shop.yaml", JSON.stringify({ cluster: "shop", product: "toy", nodes }));
for (const file of globSync(`${checkout}/shared/products/*/*.{yaml,sh,sql,awk,erl}`))
  write(`bundled/${basename(dirname(file))}/${basename(file)}`, readFileSync(file));
let controller = await site.start("controller");
if (release !== "8509c16") {
  await site.run("agent", ["join", site.address], await muster("host add db"));
  await muster(`login ${site.address}`, await muster("user add ann --role operator"));
}
const agent = await site.start("agent");
await untilPlanned();
await muster("start shop --yes");
await controller.stop();
controller = await site.start("controller", "--import", `data:text/javascript,${encodeURIComponent(EARLY_SNAPSHOT)}`);
await untilPlanned();
write("host/hold-b", "");
await muster("stop shop --yes --detach");
await until("b is being stopped", 60_000, async () => site.readCommands().includes("stop b"));
await muster("pause shop");
await controller.kill();
rmSync(site.path("host/hold-b"));
await until("the ledger has its end", 60_000, async () =>
  globSync(site.path("agent/ledger/*/shop.2*")).every((file) => readFileSync(file, "utf8").includes("exited")),
);
await agent.stop();
await site.server.stop();
await execa`tar -czf ${FIXTURES}/${release}.tar.gz --owner=0 --group=0 --exclude=nats.* -C ${site.dir} state`;
