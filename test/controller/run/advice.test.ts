/**
 * Advice to continue a run repeats its options: an aborted graceful stop is not continued with SIGKILL.
 */
import { describe, expect, test } from "vitest";
import { choicesOf } from "../../../controller/run/pause-options.ts";
import { OC_SMALL } from "../../scenarios/ocient-clusters.ts";
import { atscaleScene, ocientScene } from "../../simulation/cases/scenes.ts";
import { THREE } from "../../simulation/products/atscale.ts";
import { ocient } from "../../simulation/products/ocient.ts";

const who = "a person";

describe("the advice of an aborted run", () => {
  test("stays graceful if the run was, at its pause and at its end", async () => {
    const { fleet } = ocientScene({ text: OC_SMALL });
    await fleet.start("stop", { set: { graceful: true }, without: ["l-1"] });
    await fleet.ask({ do: "pause", who });
    const [end] = choicesOf(fleet.run, ocient).filter(({ command }) => command.startsWith("muster abort"));
    expect(end?.follows).toContain("undone. Continue with: muster stop oc-small --without l-1 --graceful. ");
    await fleet.ask({ do: "abort", who, reason: "" });
    expect((await fleet.settled()).life).toMatchObject({
      verdict: expect.stringMatching(/Continue with: muster stop oc-small --without l-1 --graceful$/),
    });
  });

  test("repeats no override: the next plan reports its own refusals", async () => {
    const { fleet, hosts } = atscaleScene({ nodes: THREE, leader: "e2" });
    hosts.fault("e1:replica-lag=2310");
    await fleet.start("stop", { overrides: ["replica-lag"] });
    await fleet.ask({ do: "abort", who, reason: "" });
    const { life } = await fleet.settled();
    expect(life).toMatchObject({
      verdict: expect.stringMatching(/override replica-lag. Continue with: muster stop \S+$/),
    });
  });

  test("of a roll brings back the node that it left halfway, then names the nodes that are not finished", async () => {
    const { fleet } = ocientScene({ text: OC_SMALL });
    await fleet.start("roll", { nodes: ["f-1", "f-2", "l-1"] });
    await fleet.until(() => fleet.events().some((e) => e.type === "command-issued" && e.node === "f-2"), "the second");
    await fleet.ask({ do: "abort", who, reason: "" });
    const { life } = await fleet.settled();
    expect(life).toMatchObject({
      verdict: expect.stringMatching(/muster start oc-small, then muster roll oc-small --nodes f-2,l-1$/),
    });
  });
});
