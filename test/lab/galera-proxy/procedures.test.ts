import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { PROXY } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit, expectNoFailedWrite, judgeEachTest } from "../three-nodes/proxied.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { DEFAULT_VARIANT } from "../variant.ts";
import { galeraBehindHaproxy } from "./database.ts";

describe("Galera behind HAProxy", () => {
  const database = galeraBehindHaproxy(DEFAULT_VARIANT);
  const hosts = sharedCluster(database);
  judgeEachTest(hosts, database);

  test("discover names HAProxy", LIMIT, async () => {
    const named = [...database.nodes, PROXY].map((host) => `--host ${host}`).join(" ");
    const found = parse((await muster(hosts, `discover galera ${named}`, LIMIT.timeout)).stdout);
    expect(Object.values(found.proxies)).toEqual(Object.values(parse(await database.clusterFile(hosts)).proxies));
  });

  test.for([1, 2, 3])("roll %i fails no write", LIMIT, async () => {
    await expectExit(hosts, 0, `roll ${database.cluster} --yes`);
    await expectNoFailedWrite(hosts);
  });
});
