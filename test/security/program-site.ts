/** Two real controllers, and what the examples of docs/programs.md need to call them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { ROOT } from "../architecture/source-files.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

export const readExample = (language: string): string =>
  readFileSync(join(ROOT, "docs/programs.md"), "utf8").split(`\`\`\`${language}\n`)[1]?.split("```")[0] ?? "";

export async function openProgramSite() {
  const fleet = await TestFleet.create(["h1"]);
  await fleet.enrol("controller", "c2");
  await fleet.startNats();
  await Promise.all([fleet.startController("c1"), fleet.startAgent("h1")]);
  await fleet.startStandby("c2");
  const root = fleet.root();
  const mustPass = async () =>
    expect((await root.call("MakePlan", { cluster: "shop", verb: "restart" })).refused).toEqual([]);
  await vi.waitFor(mustPass, PATIENTLY);
  const { token } = await root.call("CreateApiToken", {
    name: "deploy",
    role: "operator",
    scope: ["shop"],
    expires: "90d",
  });
  const env = {
    ...{ MUSTER_TOKEN: token, MUSTER_CA: fleet.certificateOf("c1").ca, CLUSTER: "shop" },
    URLS: `${fleet.urlOf("c2")} ${fleet.urlOf("c1")}`,
    ADDRESS: fleet.addressOf("c1").replace("127.0.0.1", "localhost"),
  };
  /** The run has paused before its stop and its start, and has run each once. */
  async function expectRestart(run: string, at = "c1"): Promise<void> {
    const { entries, state, who } = await fleet.root(at).call("GetLog", { run });
    const count = (type: string): number => entries.filter((entry) => entry.type === type).length;
    expect({ state, who, pauses: count("paused"), commands: count("command") }).toEqual({
      state: "done",
      who: "token:deploy",
      pauses: 2,
      commands: 2,
    });
    expect(fleet.isUp("h1")).toBe(true);
  }
  return { fleet, env, expectRestart, [Symbol.asyncDispose]: () => fleet.remove() };
}
