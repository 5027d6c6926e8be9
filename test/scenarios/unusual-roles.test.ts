/** Healthy sites with a spare node, or a node with two roles. Judged by the simulators' own records. */
import { expect, test } from "vitest";
import { atscaleScene, ocientScene } from "../simulation/cases/scenes.ts";
import { writeCluster } from "../simulation/products/model.ts";
import { openCli } from "./drain/virtual-cli.ts";

test("AtScale: a spare node is healthy, stops before the engine and starts after it", async () => {
  const declare = (role: string) => writeCluster("bi", "atscale", { c1: ["coordinator"], e1: ["engine"], v1: [role] });
  const scene = atscaleScene({ text: declare("spare"), looksOnBeat: true });
  const { exits, apply, pass } = await openCli(scene.fleet);
  await apply(declare("virtualization-worker"));
  expect(await exits(3, "plan stop bi")).toContain("`roles: [spare]`");
  await apply(declare("spare"));
  await exits(0, "restart bi --yes");
  await pass(40_000);
  await exits(0, "status --check");
  expect(scene.begun()).toEqual(["stop v1", "stop e1", "stop c1", "start c1", "start e1", "start v1"]);
  expect(scene.harms()).toEqual([]);
});

const OTHERS = { a1: ["administrator"], s1: ["sql"], f1: ["foundation"], f2: ["foundation"], l1: ["loader"] };
const LONG = { tags: ["long"] };

async function restartOcient(roles: string[], flags = ""): Promise<void> {
  const declare = (own: string[], options = {}) => writeCluster("oc", "ocient", { ...OTHERS, x: own }, options);
  const scene = ocientScene({ text: declare(roles, { combinedRoles: true }) });
  const { exits, apply } = await openCli(scene.fleet);
  await apply(declare(roles.slice(0, 1)));
  expect(await exits(3, "plan stop oc -o wide")).toMatch(/role-mismatch.*`roles: \[\w+, \w+\]`/s);
  await expect(apply(declare(roles))).rejects.toMatchObject({
    problems: [{ fix: expect.stringContaining("`combinedRoles: true`") }],
  });
  await apply(declare(roles, { combinedRoles: true }));
  await exits(0, `restart oc --yes${flags}`);
  expect(scene.begun().filter((line) => /^x .*start.* rolehostd/.test(line))).toHaveLength(1);
  expect(scene.harms()).toEqual([]);
}

test("Ocient: the advice for a SQL node that loads too leads to a restart without an override", () =>
  restartOcient(["sql", "loader"]));

test.each([
  ["sql,loader", " --graceful"],
  ["foundation,loader", ""],
  ["sql,foundation", ""],
])("Ocient: likewise for %s%s", LONG, (roles, flags) => restartOcient(roles.split(","), flags));
