/** Controllers exchange the list of members through a real nats-server. */
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { exchangeMembers } from "../../../controller/access/member-exchange.ts";
import { openMemberList } from "../../../controller/access/member-list.ts";
import { admit, remove } from "../../../controller/access/members.ts";
import { ensureStreams } from "../../../controller/journal/streams.ts";
import { natsScene } from "../../support/nats.ts";

const key = (digit: string) => digit.repeat(64);
const by = { who: "root", atMs: 1 };

test("a change reaches the other controllers, and the list of a lost authority's fleet nobody", async () => {
  await using scene = await natsScene();
  const bus = await scene.connect(await scene.start());
  await ensureStreams(bus, 1);
  const controller = async (name: string, fleet: string) => {
    const members = openMemberList(join(scene.directory, `${name}.json`));
    await exchangeMembers(bus, { members, fleet }, scene.log, scene.signal);
    return members;
  };
  const host = { kind: "agent", name: "h1" } as const;
  const first = await controller("c1", "ours");
  const second = await controller("c2", "ours");
  const admitted = admit(first.all, host, key("a"), null, by);
  first.merge([admitted]);
  await vi.waitFor(() => expect(second.all.get("agent/h1")).toEqual(admitted), { timeout: 30_000 });
  second.merge([remove(admitted, by)]);
  await vi.waitFor(() => expect(first.all.get("agent/h1")?.removed).toBe(true), { timeout: 30_000 });

  // The same host joins the fleet of the new authority, whose list begins at the first version.
  const after = await controller("c3", "new");
  expect(after.all.size).toBe(0);
  const joined = admit(after.all, host, key("b"), null, by);
  after.merge([joined]);
  await vi.waitFor(async () => expect((await controller("c4", "new")).all.get("agent/h1")).toEqual(joined), {
    timeout: 30_000,
  });
  expect(after.all.get("agent/h1")).toEqual(joined);
});
