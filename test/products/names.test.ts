/** Knowledge about a product belongs in its own folder: no other code may contain a product's name. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const PARTS = ["shared", "agent", "controller", "systemd", "proto"];
/** By product: words that identify it. */
const NAMES: Readonly<Record<string, RegExp>> = {
  atscale: /atscale/i,
  // These stand in examples, and others have Patroni inside: only the product itself is called so as a whole word in quotes.
  etcd: /["'`]etcd["'`]/i,
  galera: /["'`]galera["'`]/i,
  haproxy: /["'`]haproxy["'`]/i,
  // Also the name of a protocol, which several products speak.
  mysql: /group[ _]replication/i,
  // The name of a login mechanism on the wire.
  mongodb: /mongo(?!DB-X509)/i,
  ocient: /ocient/i,
  patroni: /["'`]patroni["'`]/i,
  pgbouncer: /["'`]pgbouncer["'`]/i,
  rabbitmq: /rabbitmq/i,
  redis: /["'`](redis|valkey)["'`]/i,
  singlestore: /singlestore|memsql/i,
};

/** Its definition and parsers, and its simulator. */
const isOwn = (file: string, product: string) =>
  file.startsWith(`shared/products/${product}/`) ||
  file.startsWith(`controller/rehearsal/simulator/products/${product}/`);

/** The lines that collect each product's declared results and packaging, and know nothing else of them. */
const REGISTRATIONS: Readonly<Record<string, RegExp>> = {
  "shared/definition/typing/probe-results.ts":
    /^import \* as \w+ from "[./]+products\/\w+\/results\.ts";$|^ {2}\.\.\.\w+\.(formats|inspections),$/,
  "shared/products/packaging.ts": /^import \* as \w+ from "\.\/\w+\/packaging\.ts";$|^ {2}\w+\.packaging,$/,
};
const isRegistration = (file: string, line: string): boolean => REGISTRATIONS[file]?.test(line) ?? false;

test("no code outside a product's own folders names it", () => {
  const named = PARTS.flatMap(filesUnder).flatMap((file) => {
    const lines = readFileSync(join(root, file), "utf8").split("\n");
    const foreign = Object.entries(NAMES).filter(([product]) => !isOwn(file, product));
    return lines.flatMap((line, i) =>
      foreign.some(([, words]) => words.test(line)) && !isRegistration(file, line)
        ? [`${file}:${i + 1}: ${line.trim()}`]
        : [],
    );
  });
  expect(named).toEqual([]);
});

test("no file outside a product's own folders has its name", () => {
  const named = PARTS.flatMap(filesUnder).filter((file) =>
    Object.entries(NAMES).some(([product, words]) => !isOwn(file, product) && words.test(file)),
  );
  expect(named).toEqual([]);
});

test("every bundled product is checked", () => {
  const folders = readdirSync(join(root, "shared/products"), { withFileTypes: true });
  const products = folders.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
  expect(Object.keys(NAMES).toSorted()).toEqual(products.toSorted());
});

function filesUnder(part: string): string[] {
  return readdirSync(join(root, part), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length));
}
