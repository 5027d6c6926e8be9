import { describe, expect, test } from "vitest";
import { restartClient } from "../three-nodes/client.ts";
import { listDrained } from "../three-nodes/haproxy.ts";
import { LIMIT, PATCHED, PatchNight } from "../three-nodes/patching.ts";
import { expectNoFailedWrite } from "../three-nodes/proxied.ts";
import { DEFAULT_VARIANT } from "../variant.ts";
import { patroniBehindProxies } from "./database.ts";

describe("a patch night behind PgBouncer and HAProxy", () => {
  const night = new PatchNight(patroniBehindProxies(DEFAULT_VARIANT));

  test("fails no write", LIMIT, async () => {
    await restartClient(night.hosts, night.database);
    await night.expectExit(0, "patch --all --yes");
    expect(await night.readHistories()).toEqual([PATCHED, PATCHED, PATCHED]);
    await expectNoFailedWrite(night.hosts);
    expect(await listDrained(night.hosts)).toEqual([]);
  });
});
