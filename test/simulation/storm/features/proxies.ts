/** HAProxy, and for Patroni PgBouncer, in front of the first cluster. */

import { ProxyJudge } from "../../judge/proxies.ts";
import { loadBundled } from "../../products/model.ts";
import { addProxies, PROXIED_PRODUCTS } from "../../proxies/add-proxies.ts";
import { PROXY_HOST } from "../../proxies/proxy-world.ts";
import type { Feature } from "../feature.ts";

const DEFINITIONS = ["haproxy", "pgbouncer"].map(loadBundled);

export const proxies: Feature = {
  chance: 0.75,
  disturbs: true,
  fits: ({ name }) => PROXIED_PRODUCTS.includes(name),
  setUp({ clusters: [main], otherProducts }, dice) {
    const { scene, getProxies } = addProxies(main.model, main.scene);
    main.scene = scene;
    otherProducts.push(...DEFINITIONS);
    return (site, noteActive) => {
      const { stage, world } = site;
      const own = getProxies();
      own.lingerMs = dice.pick([0, 0, 4_000, 600_000]);
      new ProxyJudge(stage, own);
      stage.witness.onEvent.add((_log, _n, { type }) => type === "proxy-command-issued" && noteActive());
      let wasWarned = false;
      stage.witness.onEvent.add((_log, _n, event) => {
        if (event.type !== "run-created" || event.cluster.name !== site.main.name) return;
        wasWarned ||= event.plan.warnings.some((text) => text.includes("which is missing from the journal"));
      });
      return {
        disturbances: {
          "a transaction stays open"(draw) {
            site.say("a transaction stays open");
            own.transactionUntilMs = stage.clock.nowMs + draw.below(70_000);
          },
          async "the controller is killed while clients are held"(draw) {
            await stage.clock.until(() => own.isPaused || !site.isMoving(), 120_000);
            await site.pass(draw.pick([0, 100, 1_000]));
            site.say("the controller is killed");
            site.calmSinceMs = Number.POSITIVE_INFINITY;
            stage.leader?.kill();
            if (draw.chance(0.5)) stage.hosts.get(PROXY_HOST)?.killAgent();
          },
          "HAProxy is reloaded"() {
            site.say("HAProxy is reloaded");
            own.reload();
          },
        },
        calm() {
          own.transactionUntilMs = 0;
        },
        judgeEnd() {
          const left = own.listDrained().filter((server) => world.isRunning(server.split("/")[1] ?? ""));
          if (left.length === 0) return;
          const cause = `the status is green, and ${left} is up and still drained`;
          const { lastLostRun = 0 } = site.office?.readClusterRecord(site.main.name) ?? {};
          if (lastLostRun > 0 || wasWarned) stage.witness.excuse("drain-of-lost-run", { node: "lb", run: null, cause });
          else site.fault(`proxies: ${cause}`);
        },
      };
    };
  },
};
