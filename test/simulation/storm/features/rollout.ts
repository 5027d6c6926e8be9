/** Canaries, soaks and a site check, with a change that makes the site fail. */

import { canDrain } from "../../../../controller/cluster/plan/drain/roll-halves.ts";
import { AnyHosts } from "../../products/any-product.ts";
import { BadChangeEpisode } from "../episodes/bad-change.ts";
import { addToClusterFile, type Feature } from "../feature.ts";

export const rollout: Feature = {
  chance: 0.45,
  disturbs: true,
  hasEpisode: ({ definition }) => canDrain(definition),
  setUp({ clusters: [main] }, dice) {
    const inFile = dice.chance(0.5) && { canary: dice.chance(0.7), soak: "20s", checks: ["shop"] };
    if (inFile) addToClusterFile(main, `rollout: ${JSON.stringify(inFile)}`);
    return (site, noteActive) => {
      const { stage, world } = site;
      let isFailing = false;
      const guarded = new Set<string>();
      for (const controller of stage.controllers)
        controller.askSite = async () => ({ failure: isFailing ? "it answers 503" : null, waitsMs: 20_000 });
      stage.witness.onEvent.add((log, _n, event) => {
        if (event.type === "resumed" && event.accept.some((rule) => rule.startsWith("site-check"))) guarded.delete(log);
        if (event.type !== "run-created" || !event.plan.rollout) return;
        const { canary, soakMs, checks } = event.plan.rollout;
        if (canary || soakMs > 0 || checks.length > 0) noteActive();
        if (checks.length > 0 && event.plan.verb === "roll" && !event.options?.byGroup) guarded.add(log);
      });
      // One turn may have been decided before the site failed.
      const reached = new Map<string, Set<string>>();
      world.onCommand.add(({ kind, node, log }) => {
        if (!isFailing || kind !== "stop" || !node || !log || !guarded.has(log) || !world.isRunning(node)) return;
        reached.set(log, (reached.get(log) ?? new Set()).add(node));
        if ((reached.get(log)?.size ?? 0) > 1) site.fault(`trial: ${log} stops ${node} while the site check fails`);
      });
      return {
        addFlags({ verb, words }, draw) {
          if (!["restart", "roll", "patch"].includes(verb)) return;
          if (words.includes("--by-task") || draw.chance(0.1)) words.push("--no-canary");
          else if (draw.chance(0.6)) words.push("--canary");
          if (draw.chance(0.4) && !words.includes("--by-task")) words.push("--soak", "20s");
          if (draw.chance(0.3)) words.push("--site-checks", "shop");
        },
        disturbances: {
          "the site fails"() {
            site.say("the site check begins to fail");
            isFailing = true;
          },
          "the lead moves"(draw) {
            const { world: model } = site.main;
            if (!(model instanceof AnyHosts) || model.listSuccessors().length === 0) return;
            const node = draw.pick(model.listSuccessors());
            site.say(`the lead moves to ${node}`);
            model.moveLead(node);
          },
        },
        episode(draw) {
          const setFailing = (fails: boolean): void => {
            isFailing = fails;
          };
          return new BadChangeEpisode(site, draw, setFailing).play();
        },
        calm() {
          isFailing = false;
          reached.clear();
        },
      };
    };
  },
};
