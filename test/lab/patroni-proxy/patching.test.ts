import { describe, expect, test } from "vitest";
import { restartClient } from "../three-nodes/client.ts";
import { listDrained } from "../three-nodes/haproxy.ts";
import { LIMIT, PATCHED, PatchNight } from "../three-nodes/patching.ts";
import { expectNoFailedWrite } from "../three-nodes/proxied.ts";
import { readVariant } from "../variant.ts";
import { patroniBehindProxies } from "./database.ts";

describe("a patch night behind PgBouncer and HAProxy", () => {
  const night = new PatchNight(patroniBehindProxies(readVariant()));

  test("fails no write", LIMIT, async () => {
    await restartClient(night.hosts, night.database);
    await night.expectExit(0, "patch --all --yes");
    expect(await night.readHistories()).toEqual([PATCHED, PATCHED, PATCHED]);
    await expectNoFailedWrite(night.hosts);
    expect(await listDrained(night.hosts)).toEqual([]);
  });

  test("names the next leader, and warns of a switchover only where there is one", LIMIT, async () => {
    const { cluster } = night.database;
    const roll = (await night.expectExit(0, `plan roll ${cluster} -o wide`)).replaceAll(/\s+/g, " ");
    expect(roll).toContain("Clients of a paused pool wait during the switchover");
    expect(roll).toMatch(/--candidate pg-\d /);
    const [, former] = /Leader (pg-\d)/.exec(roll) ?? [];
    const [run] = new RegExp(`${cluster}\\.\\d+`).exec(await night.expectExit(0, `roll ${cluster} --yes`)) ?? [];
    expect(await night.expectExit(0, `why ${run} -o wide`)).toMatch(new RegExp(`Leader +${former} .*until its turn`));
    expect(await night.expectExit(0, `plan patch ${cluster} --hosts ${former}`)).not.toContain("switchover");
  });
});
