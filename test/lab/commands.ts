/**
 * The commands of `npm run lab`. All refer to the cluster that `up` left running.
 */
import { execa } from "execa";
import { type LabCluster, listClusters } from "./clusters.ts";
import { type Boot, DRILLED, drillAll } from "./drill/all.ts";
import { HARDENING_PACKAGES, hardenHosts } from "./hardened/harden.ts";
import { type Hosts, hostsAt, type Place } from "./hosts.ts";
import { ensureImage } from "./image.ts";
import { bootHosts, bootToStay, type Lab, labPossible, takeDown } from "./lab.ts";
import { formatCommitTable, loadCommitResults } from "./report/commit-results.ts";
import { listTestFiles, readCommit, readSubject, runTests, type Selection } from "./run-tests.ts";
import { forget, recall, remember } from "./running.ts";
import { restartAgents } from "./silent-probes.ts";
import { DEFAULT_VARIANT, formatFlags, type Variant } from "./variant.ts";

/** The commands that a person would otherwise type. */
export class Refused extends Error {}

export async function up(name: string | undefined, clone: string, variant: Variant = DEFAULT_VARIANT): Promise<void> {
  const cluster = named(name, variant);
  const other = recall();
  if (other) throw new Refused(`${other.cluster} is up already. To take it down: npm run lab -- down`);
  const place = await bootToStay(await wanted(cluster, variant));
  // Recorded before anything on it can fail, so that a running cluster can be inspected and taken down.
  remember({ cluster: name ?? "", variant, place });
  await furnish(cluster, hostsAt(place), clone, variant);
  console.log(howToReach(cluster, place));
}

function howToReach(cluster: LabCluster, place: Place): string {
  const hosts = hostsAt(place);
  return [
    "",
    ...place.nodes.map((node) => `  ${node.padEnd(10)} ${hosts.address(node)}`),
    "",
    `  npm run lab -- on ${cluster.admin}        a shell on the host with Muster's command line. There:`,
    ...cluster.tryThis.map((line) => `      ${line}`),
    "  npm run lab -- down",
  ].join("\n");
}

export async function down(): Promise<void> {
  const running = recall();
  if (!running) return say("nothing is up");
  await takeDown(running.place);
  forget();
  say(`${running.cluster} is down`);
}

/** A shell on a host, or a command line there. */
export async function enter(host: string | undefined, command: readonly string[]): Promise<number> {
  const [file = "", ...args] = hostsAt(placeOf(host)).entering(host ?? "");
  const shell = [
    "env",
    `TERM=${process.env.TERM ?? "dumb"}`,
    "bash",
    "-l",
    ...(command.length ? ["-c", command.join(" ")] : []),
  ];
  const { exitCode } = await execa(file, [...args, ...shell], { stdio: "inherit", reject: false });
  return exitCode ?? 1;
}

const OUTAGES = ["crash", "start", "cut", "heal"] as const;
export const isOutage = (verb: string): verb is (typeof OUTAGES)[number] =>
  (OUTAGES as readonly string[]).includes(verb);

export async function suffer(outage: (typeof OUTAGES)[number], host: string | undefined): Promise<void> {
  await hostsAt(placeOf(host))[outage](host ?? "");
}

/** Of the running cluster that has this host. */
function placeOf(host: string | undefined): Place {
  const running = recall();
  if (!running) throw new Refused("Nothing is up. To boot a cluster: npm run lab -- up CLUSTER");
  const { place } = running;
  if (!host || !place.nodes.includes(host)) throw new Refused(`Which host? One of: ${place.nodes.join(", ")}`);
  return place;
}

export async function test(
  name: string | undefined,
  selection: Selection,
  clone: string,
  asked?: Variant,
): Promise<number> {
  const running = recall();
  const isUp = running !== null && running.cluster === name;
  const variant = asked ?? (isUp ? running.variant : DEFAULT_VARIANT);
  const cluster = named(name, variant);
  const subject = await readSubject(name ?? "", clone, cluster.definition);
  if (isUp) {
    if (formatFlags(variant) !== formatFlags(running.variant))
      throw new Refused(`${name} is up with ${formatFlags(running.variant)}. To take it down: npm run lab -- down`);
    say("on the cluster that is up");
    const hosts = hostsAt(running.place);
    for (const host of hosts.nodes) if ((await hosts.exec(host, ["true"])).exitCode !== 0) await hosts.start(host);
    await restartAgents(hosts);
    await cluster.installMuster(hosts, clone, variant);
    const provideLab = async (hasFailed: boolean): Promise<Place> => {
      if (hasFailed) await cluster.makeWhole?.(hosts).catch((error) => say(`it is not whole again: ${error}`));
      return running.place;
    };
    return await runTests(subject, cluster, variant, provideLab, selection);
  }
  const booted: Lab[] = [];
  const provideLab = async (isFresh: boolean): Promise<Place> => {
    if (isFresh) await booted.pop()?.down();
    booted[0] ??= await bootNew(cluster, clone, variant);
    return booted[0].place;
  };
  try {
    return await runTests(subject, cluster, variant, provideLab, selection);
  } finally {
    await booted.pop()?.down();
  }
}

/** Every lab in turn, or those named. A test file that has run on this commit is not run again. */
export async function testAll(names: readonly string[], clone: string): Promise<number> {
  const commit = await readCommit(clone);
  const chosen = names.length > 0 ? names : Object.keys(listClusters(DEFAULT_VARIANT));
  const labs = new Map(chosen.map((name) => [name, listTestFiles(named(name, DEFAULT_VARIANT), DEFAULT_VARIANT)]));
  if (recall()) throw new Refused("A cluster is up, and one lab runs at a time. To take it down: npm run lab -- down");
  let exitCode = 0;
  for (const [name, all] of labs) {
    const done = loadCommitResults(commit);
    const left = all.filter((file) => !done[file]);
    if (left.length === 0) continue;
    const selection = { files: left.length < all.length ? left : [], only: undefined };
    const code = await test(name, selection, clone).catch((error) => say(`${name} has not come up: ${error}`));
    // A continued run may have only skipped tests left.
    if (code === undefined || (code !== 0 && selection.files.length === 0)) exitCode = 1;
  }
  const results = loadCommitResults(commit);
  console.log(formatCommitTable(commit, labs, results));
  return [...labs.values()].flat().every((file) => results[file]?.failed.length === 0) ? exitCode : 1;
}

/** For `.ci/run`. */
export async function testSmoke(clone: string): Promise<number> {
  const possible = labPossible();
  if (possible.possible) return await test("etcd", { files: ["test/lab/etcd/smoke.test.ts"], only: undefined }, clone);
  say(`SKIPPED, because this machine cannot boot hosts: ${possible.why}`);
  return 0;
}

export async function bootNew(cluster: LabCluster, clone: string, variant: Variant): Promise<Lab> {
  const lab = await bootHosts(await wanted(cluster, variant));
  try {
    await furnish(cluster, lab, clone, variant);
    return lab;
  } catch (error) {
    await lab.down();
    throw error;
  }
}

/** All products, or those named. */
export async function tryAll(names: readonly string[], seed: number, clone: string): Promise<number> {
  const possible = labPossible();
  if (!possible.possible) throw new Refused(`This machine cannot boot hosts: ${possible.why}`);
  const known = DRILLED.map(({ product }) => product);
  const strange = names.find((name) => !known.includes(name));
  if (strange) throw new Refused(`There is no drill for "${strange}", only for ${known.join(", ")}`);
  const drilled = DRILLED.filter(({ product }) => names.length === 0 || names.includes(product));
  const running = recall();
  const boot: Boot = async (product) => {
    if (running?.cluster !== product) return await bootNew(named(product, DEFAULT_VARIANT), clone, DEFAULT_VARIANT);
    say("on the cluster that is up");
    return {
      ...hostsAt(running.place),
      place: running.place,
      down: async () => {},
      [Symbol.asyncDispose]: async () => {},
    };
  };
  return (await drillAll(drilled, seed, clone, boot, say)) ? 0 : 1;
}

function named(name: string | undefined, variant: Variant): LabCluster {
  const clusters = listClusters(variant);
  const cluster = name !== undefined && Object.hasOwn(clusters, name) ? clusters[name] : undefined;
  if (!cluster) throw new Refused(`Which cluster? One of: ${Object.keys(clusters).join(", ")}`);
  const { tls = false, servers = [], consulLeaves = false } = cluster.offers ?? {};
  if (variant.tls && !tls) throw new Refused(`${name} has no variant with --tls`);
  if (variant.consulLeaves && !consulLeaves) throw new Refused(`${name} has no variant with --consul-leaves`);
  if (variant.server !== undefined && !servers.includes(variant.server))
    throw new Refused(`${name} has no --server ${variant.server}. It offers: ${servers.join(", ") || "none"}`);
  const possible = labPossible();
  if (!possible.possible) throw new Refused(`This machine cannot boot hosts: ${possible.why}`);
  return cluster;
}

/** Debian 11 has no nats-server. */
async function wanted({ nodes, domain, image }: LabCluster, { release, hardened, ipv6 }: Variant) {
  const own = image.packages.filter((name) => !(release === 11 && name === "nats-server"));
  const folder = await ensureImage(
    { ...image, packages: [...own, ...(hardened ? HARDENING_PACKAGES : [])] },
    release,
    say,
  );
  say(`booting ${nodes.join(", ")}`);
  return { nodes, domain, image: folder, ipv6 };
}

async function furnish(cluster: LabCluster, hosts: Hosts, clone: string, variant: Variant): Promise<void> {
  say("starting the database by the vendor's commands");
  await cluster.start(hosts, variant);
  if (variant.hardened) await hardenHosts(hosts, cluster.admin);
  say(`installing Muster from ${clone}`);
  await cluster.installMuster(hosts, clone, variant);
}

function say(line: string): void {
  console.error(`lab: ${line}`);
}
