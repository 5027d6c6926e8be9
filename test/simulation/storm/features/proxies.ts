/** HAProxy, and for Patroni PgBouncer, in front of the first cluster. */

import { ProxyJudge } from "../../judge/proxies.ts";
import { loadBundled } from "../../products/model.ts";
import { addProxies, PROXIED_PRODUCTS } from "../../proxies/simulate-proxies.ts";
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
      return {
        disturbances: {
          "a transaction stays open"(draw) {
            site.say("a transaction stays open");
            own.transactionUntilMs = stage.clock.nowMs + draw.below(70_000);
          },
          "HAProxy is reloaded"() {
            site.say("HAProxy is reloaded");
            own.reload();
          },
        },
        judgeEnd() {
          const left = own.listDrained().filter((server) => world.isRunning(server.split("/")[1] ?? ""));
          if (left.length > 0) site.fault(`proxies: the status is green, and ${left} is up and still drained`);
        },
      };
    };
  },
};
