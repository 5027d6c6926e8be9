import { expect, test } from "vitest";
import { changesRelease, isServerPackage } from "../../../../controller/jobs/patch/package-release.ts";
import { evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { listReleasedDigests, readReleasedDefinition } from "../../../../shared/products/released-definitions.ts";

type Row = [product: string, name: string, from: string | null, to: string | null];

const loaded = new Map<string, readonly Definition[]>();

/** Today's definition, and those with which agents of the last release work. */
function listDefinitions(product: string): readonly Definition[] {
  const all = loaded.get(product) ?? [
    loadDefinition(`shared/products/${product}/product.yaml`),
    ...listReleasedDigests(product).flatMap((digest) => readReleasedDefinition(product, digest) ?? []),
  ];
  loaded.set(product, all);
  return all;
}

const collectAnswers = (...[product, name, from, to]: Row): boolean[] => [
  ...new Set(listDefinitions(product).map((definition) => changesRelease(definition, { name, from, to }))),
];

test.each<Row>([
  ["etcd", "etcd-server", "3.4.23-4+b4", "3.4.23-4+deb12u1"],
  ["etcd", "etcd-server", "3.3.25+dfsg-7", "3.3.25+dfsg-7ubuntu0.22.04.2"],
  ["etcd", "etcd", "3.5.9-1.rhel9", "0:3.5.21-1PGDG.rhel9"],
  ["etcd", "etcd", "3.6.0~rc.4-1", "3.6.0-1"],
  ["galera", "mariadb-server-core", "1:10.11.6-0+deb12u1", "1:10.11.11-0+deb12u1"],
  ["galera", "mariadb-server", "1:10.6.18-0ubuntu0.22.04.1", "1:10.6.21+maria~ubu2204"],
  ["galera", "mariadb-server", "3:10.5.22-1.el9_2", "3:10.5.27-1.el9_5"],
  ["mysql", "mysql-server-core-8.0", "8.0.36-0ubuntu0.22.04.1", "8.0.42-0ubuntu0.22.04.1"],
  ["mysql", "mysql-server", "8.0.36-1.module+el8.9.0+21207+6c20cb3d", "8.0.41-1.module+el8.10.0+22857+7f346855"],
  ["mysql", "percona-server-server", "8.0.36-28-1.jammy", "8.0.41-32-1.jammy"],
  ["mongodb", "mongodb-org-server", "7.0.9", "7.0.21"],
  ["redis", "redis-tools", "5:7.0.15-1~deb12u1", "5:7.0.15-1~deb12u4"],
  ["redis", "redis-server", "5:7.4.1-1", "6:7.4.2-1rl1~bookworm1"],
  ["redis", "valkey-server", "8.1.1+dfsg1-1", "8.1.1+dfsg1-3"],
  ["redis", "redis-server", "5:7.2.4-1", "5:7.4.0+really7.2.5-1"],
  ["rabbitmq", "rabbitmq-server", "3.9.13-1ubuntu0.22.04.2", "3.9.27-0ubuntu0.2"],
  ["patroni", "postgresql-15", "15.8-0+deb12u1", "15.9-0+deb12u1"],
  ["patroni", "postgresql-16", "16.4-1.pgdg120+2", "16.10-1.pgdg12+1"],
  ["patroni", "postgresql-17", "17~rc1-1.pgdg120+1", "17.0-1.pgdg120+1"],
  ["patroni", "postgresql15-server", "15.8-1PGDG.rhel9", "15.10-1PGDG.rhel9"],
  ["patroni", "patroni", "3.0.2-1", "3.3.2-1.pgdg120+1"],
  ["ocient", "ocient", "24.0.1-1", "0:24.0.1-1"],
])("%s: %s from %s to %s is a patch", (...row) => {
  expect(collectAnswers(...row)).toEqual([false]);
});

test.each<Row>([
  ["etcd", "etcd-server", "3.4.23-4+b4", "3.5.16-4"],
  ["etcd", "etcd", "3.5.21-1PGDG.rhel9", "3.6.0~rc.4-1"],
  ["etcd", "etcd", "3.5.9-1", "3.4.30-1"],
  ["galera", "mariadb-server", "1:10.1.48-0+deb9u2", "1:10.11.6-0+deb12u1"],
  ["mysql", "mysql-community-server", "8.0.42-1.el9", "8.4.5-1.el9"],
  ["mongodb", "mongodb-org-server", "7.0.21", "8.0.10"],
  ["redis", "redis-server", "5:7.0.15-1~deb12u1", "6:7.4.2-1rl1~bookworm1"],
  ["redis", "redis-server", "5:7.4.0-1", "5:7.4.0+really7.2.5-1"],
  ["redis", "redis-server", "5:7.4.0.really.7.2.5-1", "5:7.4.1-1"],
  ["rabbitmq", "rabbitmq-server", "4.0.9-1", "4.1.0-1"],
  ["patroni", "postgresql-server", "13.16-1.el9_4", "15.8-1.module+el9.4.0+22263+6c3e1ad8"],
  ["patroni", "patroni", "3.3.2-1.pgdg120+1", "4.0.1-1.pgdg120+1"],
  ["patroni", "postgresql-16", null, "16.4-1.pgdg120+2"],
  ["atscale", "atscale", "2024.2.1.5012-1", "2024.2.2.5120-1"],
  ["ocient", "ocient", "24.0.1-1", "24.0.1-2"],
  ["singlestore", "singlestoredb-server", "8.5.18", "8.5.19"],
  ["singlestore", "singlestoredb-server8.5.18-a22abb5ba4", null, "8.5.18"],
  ["galera", "mariadb-server-core-10.5", "1:10.5.23-0+deb11u1", null],
  ["etcd", "etcd", "3.5.9-1", "latest"],
  ["etcd", "etcd", "", ""],
  // The numbers of a revision are not the server's.
  ["etcd", "etcd", "20240101-1.1", "20250101-1.1"],
  ["patroni", "patroni", "git1a2b-3.1", "git3c4d-3.1"],
])("%s: %s from %s to %s is another release", (...row) => {
  expect(collectAnswers(...row)).toEqual([true]);
});

test("Patroni's packages change the release exactly if its definition sees another series afterwards", () => {
  const [definition] = listDefinitions("patroni") as [Definition];
  const readSeries = (postgres: string, version: string): unknown => {
    const [major = 0, minor = 0] = postgres.split(".").map(Number);
    const json = { server_version: major * 10_000 + minor, patroni: { version } };
    const series = evaluate(definition.running?.series ?? "", { patroni: { json } });
    if (!series.known) throw new Error(series.reason);
    return series.value;
  };
  const before = readSeries("15.8", "3.0.2");
  for (const to of ["15.9", "16.8", "14.8"])
    expect(changesRelease(definition, { name: "postgresql-server", from: "15.8", to }), to).toBe(
      readSeries(to, "3.0.2") !== before,
    );
  for (const to of ["3.0.4", "3.3.2", "4.0.2"])
    expect(changesRelease(definition, { name: "patroni", from: "3.0.2", to }), to).toBe(
      readSeries("15.8", to) !== before,
    );
});

test.each<[name: string, server: string, isSame: boolean]>([
  ["etcd-server", "etcd-server", true],
  ["singlestoredb-server8.7.1-0123456789", "singlestoredb-server8.5.18-a22abb5ba4", true],
  ["singlestoredb-server", "singlestoredb-server8.5.18-a22abb5ba4", true],
  ["postgresql-16", "postgresql-15", true],
  ["postgresql16-server", "postgresql15-server", true],
  ["mariadb-server-core", "mariadb-server-core-10.5", true],
  ["singlestoredb-toolbox", "singlestoredb-server8.5.18-a22abb5ba4", false],
  ["postgresql-15-postgis-3", "postgresql-15", false],
  ["postgresql-client-16", "postgresql-15", false],
  ["etcd-client", "etcd-server", false],
])("%s is a version of %s: %s", (name, server, isSame) => {
  expect(isServerPackage(name, server)).toBe(isSame);
});
