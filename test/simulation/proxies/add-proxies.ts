/** Puts HAProxy, and for Patroni PgBouncer, in front of a simulated cluster. */
import { takesDown } from "../../../controller/cluster/plan/checks/stop-checks.ts";
import { AnyHosts } from "../products/any-product.ts";
import type { ProductModel, ProductScene } from "../products/model.ts";
import { PROXY_HOST, ProxyWorld } from "./proxy-world.ts";

/** One behind a pooler and a balancer, and one behind a balancer alone. */
export const PROXIED_PRODUCTS = ["patroni", "galera"];

const BALANCER = `  lb: { product: haproxy, host: ${PROXY_HOST}, backends: [all] }\n`;
const BOTH = `${BALANCER.replace(" }", ", leaderBackends: [primary] }")}  pool: { product: pgbouncer, host: ${PROXY_HOST}, leaderBackends: [shop] }\n`;

export function addProxies({ definition }: Pick<ProductModel, "definition">, plain: ProductScene) {
  const hasPooler = definition.product === "patroni";
  let proxies: ProxyWorld | undefined;
  const scene: ProductScene = {
    ...plain,
    text: `${plain.text}proxies:\n${hasPooler ? BOTH : BALANCER}`,
    otherHosts: [PROXY_HOST],
    world(clock, draw) {
      const cluster = plain.world(clock, draw);
      if (!(cluster instanceof AnyHosts)) throw new TypeError(`${definition.product} has a model of its own`);
      const own = new ProxyWorld(clock, cluster, Object.keys(plain.hosts), hasPooler ? ["all", "primary"] : ["all"]);
      const [run, probe, begin] = [
        cluster.run.bind(cluster),
        cluster.probe.bind(cluster),
        cluster.beginRun.bind(cluster),
      ];
      const kill = cluster.killed.bind(cluster);
      cluster.killed = (node) => {
        own.noteFall(node);
        kill(node);
      };
      let verb = "";
      cluster.beginRun = (procedure, leftOut) => {
        verb = procedure;
        begin(procedure, leftOut);
      };
      cluster.probe = (node, name) => (node in plain.hosts ? probe(node, name) : own.probe(node, name));
      cluster.run = (node, action, argv = []) => {
        if (!(node in plain.hosts)) return own.run(action, argv);
        const stops = takesDown(definition, { kind: "action", until: null, action });
        if (stops) own.judgeStop(node);
        const interrupts = action === "hand-over" || (stops && verb === "restart");
        if (hasPooler && interrupts && cluster.leads(node) && cluster.isRunning(node)) own.judgeInterruption(node);
        return run(node, action, argv);
      };
      proxies = own;
      return cluster;
    },
  };
  const getProxies = (): ProxyWorld => {
    if (!proxies) throw new TypeError("the stage is not set");
    return proxies;
  };
  return { scene, getProxies };
}
