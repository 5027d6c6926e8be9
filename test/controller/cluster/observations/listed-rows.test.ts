/** A list of a cluster's members that is longer than any cluster. */
import { expect, test } from "vitest";
import { resolveBinding } from "../../../../controller/cluster/observations/bindings.ts";
import { atscale, clusterOf, sightOf, upWorld } from "../../../support/atscale-sight.ts";

test("a list of 65,000 members names no leader: the leader is unknown, not another node", () => {
  const world = upWorld();
  const name = Object.keys(atscale.bindings)[0] ?? "";
  const probe = atscale.bindings[name]?.probe ?? "";
  const leader = resolveBinding(clusterOf(), atscale, name, sightOf(world));
  expect(leader.is).toBe("seen");
  const long = Object.fromEntries(
    Object.entries(world).map(([node, probes]) => {
      const seen = probes[probe] as { members?: readonly object[] } | undefined;
      if (!seen?.members) return [node, probes];
      const more = Array.from({ length: 65_000 }, (_, i) => ({ ...seen.members?.at(-1), member: `m-${i}` }));
      return [node, { ...probes, [probe]: { ...seen, members: [...seen.members, ...more] } }];
    }),
  );
  expect(resolveBinding(clusterOf(), atscale, name, sightOf(long)).is).toBe("unknown");
});
