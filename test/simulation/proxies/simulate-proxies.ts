/**
 * Simulates one seed of a cluster behind proxies: reloads, open transactions and lingering connections, in calm weather or in a storm that
 * may begin during a pause. At the end everything is started, and the proxies must be as they were.
 */
import { takesDown } from "../../../controller/plan/checks/stop-checks.ts";
import type { PlannedPhase } from "../../../controller/plan/plan-types.ts";
import { clear, type Storm } from "../blows.ts";
import { judgeEnd } from "../judge/end.ts";
import { ProxyJudge } from "../judge/proxies.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { AnyHosts } from "../products/any-product.ts";
import { loadBundled, type ProductModel, type ProductScene } from "../products/model.ts";
import { blowOver, type Simulated, type SimulateOptions, summarizeStage, toItsEnd } from "../simulate.ts";
import { Stage } from "../stage.ts";
import { PROXY_HOST, ProxyWorld } from "./proxy-world.ts";

/** One behind a pooler and a balancer, and one behind a balancer alone. */
export const PROXIED_PRODUCTS = ["patroni", "galera"];

const BALANCER = `  lb: { product: haproxy, host: ${PROXY_HOST}, backends: [all] }\n`;
const BOTH = `${BALANCER.replace(" }", ", leaderBackends: [primary] }")}  pool: { product: pgbouncer, host: ${PROXY_HOST}, leaderBackends: [shop] }\n`;

export async function simulateProxies(
  seed: number,
  model: ProductModel,
  options: SimulateOptions = {},
): Promise<Simulated & { readonly pauses: number }> {
  const draw = dice(seed);
  const { scene, getProxies } = addProxies(model, model.draw(draw.fork()));
  const otherProducts = ["haproxy", "pgbouncer"].map(loadBundled);
  const stage = new Stage({
    model,
    scene,
    otherProducts,
    dice: draw.fork(),
    controllers: draw.pick([1, 2]),
    ...options,
  });
  const proxies = getProxies();
  new ProxyJudge(stage, proxies);
  const operator = new Operator(stage, draw.fork());
  const storm: Storm = { stage, dice: draw.fork(), operator, rough: false };
  const isCalm = draw.chance(0.4);
  const proxyHost = stage.hosts.get(PROXY_HOST);
  const isAway = scene.verb === "start" && draw.chance(0.5);
  stage.say(`seed ${seed}: ${scene.verb} of ${Object.keys(scene.hosts).join(" ")}, ${isCalm ? "calm" : "in a storm"}`);
  proxies.lingerMs = draw.pick([0, 0, 4_000, 600_000]);
  await stage.someoneLeads();
  await operator.apply(scene.text);
  if (isAway) proxyHost?.switchOff();
  const first = await operator.start(scene.verb, scene.leader);
  if (first.is !== "done" || first.value.refused.length > 0)
    stage.witness.fault(`the first plan was refused: ${JSON.stringify(first)}`);
  const isOver = () => operator.open === null;
  if (draw.chance(0.4)) proxies.transactionUntilMs = stage.clock.nowMs + draw.below(70_000);
  if (draw.chance(0.4) && proxies.lingerMs > 0) {
    await stage.clock.until(() => proxies.listDrained().length > 0 || isOver(), 60_000);
    await stage.pass(draw.below(2_000));
    stage.say("HAProxy is reloaded");
    proxies.reload();
  }
  if (!isCalm) {
    if (draw.chance(0.5)) await killInPause(storm, proxies);
    await blowOver(storm, draw, draw.chance(0.5));
    clear(stage);
  }
  await toItsEnd(storm);
  // An idle leader needs a moment to notice a loss.
  if (stage.nats.losses > 0) await stage.clock.until(() => stage.leader?.findUnrestored() === null, 60_000);
  judgeEnd(storm);
  await stage.clock.until(() => !proxies.isPaused, 60_000);
  if (
    isCalm &&
    isAway &&
    stage.witness.logs
      .newest()
      ?.events()
      .some(({ type }) => type === "paused")
  )
    stage.witness.fault("proxies: one that cannot be reached held up a start");
  proxyHost?.switchOn(1_000);
  if (stage.witness.faults.length === 0) await judgeRestored(storm, proxies);
  return { ...(await summarizeStage(stage, seed)), pauses: proxies.pauses };
}

async function killInPause({ stage, operator, dice: chance }: Storm, proxies: ProxyWorld): Promise<void> {
  await stage.clock.until(() => proxies.isPaused || operator.open === null, 120_000);
  await stage.pass(chance.pick([0, 100, 1_000]));
  stage.say("the controller is killed");
  stage.leader?.kill();
  if (chance.chance(0.5)) stage.hosts.get(PROXY_HOST)?.killAgent();
}

/** Whatever is drained is owed, and the next start puts it back. */
async function judgeRestored(storm: Storm, proxies: ProxyWorld): Promise<void> {
  const { stage, operator } = storm;
  await stage.pass(60_000);
  const owed = stage.leader?.office?.facts(stage.scene.cluster).debts.map(({ proxy }) => proxy?.server) ?? [];
  const { witness } = stage;
  const lastLostRun = stage.leader?.office?.facts(stage.scene.cluster).lastLostRun ?? 0;
  const isLost = (run: string): boolean => operator.run === null || Number(run.split(".")[1]) <= lastLostRun;
  const lost = witness.starts.flatMap(({ id }) => (id.includes("/lb/drain/") ? id.split("/", 1) : [])).find(isLost);
  for (const server of proxies.listDrained().filter((one) => !owed.includes(one))) {
    const cause = `${server} is drained, and the controller knows of no debt`;
    if (lost) witness.excuse("drain-of-lost-run", { node: server, run: lost, cause });
    else witness.fault(`proxies: ${cause}`);
  }
  if (owed.length === 0) return;
  const answer = await operator.start("start", null);
  if (answer.is !== "done") return witness.fault(`proxies: the start that pays the debts was ${answer.is}`);
  const [refusal] = answer.value.refused;
  if (refusal) return witness.excuse("drain-left-by-refusal", { node: "lb", run: null, cause: refusal.message });
  await toItsEnd(storm);
  const left = proxies
    .listDrained()
    .filter((server) => owed.includes(server) && stage.world.isRunning?.(server.split("/")[1] ?? ""));
  if (left.length > 0) stage.witness.fault(`proxies: ${left.join(", ")} is up and still drained after a start`);
}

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
        const stops = takesDown(definition, { kind: "act", until: null, action } as PlannedPhase);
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
