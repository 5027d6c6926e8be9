/**
 * `npm run lab`: clusters of real databases on this machine, for manual use and for the tests that need them.
 */
import { randomInt } from "node:crypto";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { describeError } from "../../shared/text.ts";
import { listClusters } from "./clusters.ts";
import { down, enter, isOutage, Refused, suffer, test, testAll, testSmoke, tryAll, up } from "./commands.ts";
import { REPOSITORY } from "./hosts.ts";
import { formatReport } from "./report/table.ts";
import { DEFAULT_VARIANT, type Release, SUITES, type Variant } from "./variant.ts";

const HELP = `Clusters of real databases on this machine: each host boots its own systemd.

  npm run lab -- up CLUSTER               boot it, install Muster on it, say how to reach it
  npm run lab -- on HOST [COMMAND...]     a shell on a host, or one command
  npm run lab -- crash|start HOST         take its power away; boot it again from the disk it had
  npm run lab -- cut|heal HOST            pull its network cable; put it back
  npm run lab -- down                     take it down; nothing of it stays but the image
  npm run lab -- test                     every procedure of AtScale, Ocient and SingleStore, with power cuts; an hour at most
  npm run lab -- drill CLUSTER...         the same for some of them
  npm run lab -- test CLUSTER [FILE...]   the tests that need it; on the one that is up, else on one of their own
  npm run lab -- all [CLUSTER...]         the tests of every lab in turn, and one table; the same command continues after a break
  npm run lab -- smoke                    the short test on real etcd that .ci/run calls; skipped where no lab can run
  npm run lab -- report                   print this clone's results as tables

  --release N       the hosts' Debian release: 11, 12 or 13; one that is not this machine's needs debootstrap
  --hardened        a firewall, a web proxy, full host names, silent DNS, logind, a directory service, umask 077 and noexec
  --ipv6            a network without IPv4; for etcd
  --tls             the database requires TLS and logins
  --layout NAME     a site for Muster to adopt: packaged, or other
  --server VERSION  a server from conda-forge in place of Debian's; needs micromamba
  --consul-leaves   AtScale's Consul servers leave their cluster when they are stopped
  --only PATTERN    only the tests with such a title
  --seed N          draws the same power cuts again
  --muster CLONE    install Muster from another clone, in which npm ci has run

CLUSTER is one of:
${Object.entries(listClusters(DEFAULT_VARIANT))
  .map(([name, { says }]) => `  ${name.padEnd(12)} ${says}`)
  .join("\n")}

It needs root, systemd, apt and some 3 GB of memory.`;

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof Refused)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}

async function main(): Promise<number> {
  const words = process.argv.slice(2);
  // Everything after a host is a separate command line.
  if (words[0] === "on") return await enter(words[1], words.slice(2));
  const { values, positionals } = read(words);
  const [verb, name, ...files] = positionals;
  const clone = resolve(values.muster ?? REPOSITORY);
  const variant = parseVariant(values);
  if (variant && verb !== "up" && !(verb === "test" && name))
    throw new Refused(
      "--release, --hardened, --ipv6, --tls, --server, --layout and --consul-leaves apply only to: up CLUSTER, test CLUSTER",
    );
  if (values.help || verb === undefined) console.log(HELP);
  else if (verb === "down") await down();
  else if (verb === "report") console.log(formatReport());
  else if (isOutage(verb)) await suffer(verb, name);
  else if (verb === "up") await up(name, clone, variant);
  else if (verb === "drill" || (verb === "test" && name === undefined))
    return await tryAll(positionals.slice(1), seedOf(values.seed), clone);
  else if (verb === "all") return await testAll(positionals.slice(1), clone);
  else if (verb === "smoke") return await testSmoke(clone);
  else if (verb === "test") return await test(name, { files, only: values.only }, clone, variant);
  else throw new Refused(`There is no "${verb}".\n\n${HELP}`);
  return 0;
}

/** Undefined if no flag selects one. */
function parseVariant(flags: {
  release?: string;
  tls?: boolean;
  hardened?: boolean;
  ipv6?: boolean;
  server?: string;
  layout?: string;
  "consul-leaves"?: boolean;
}): Variant | undefined {
  const { release, tls = false, server, layout, hardened, ipv6, "consul-leaves": consulLeaves } = flags;
  if ((release ?? server ?? layout) === undefined && !tls && !consulLeaves && !hardened && !ipv6) return undefined;
  if (layout !== undefined && layout !== "packaged" && layout !== "other")
    throw new Refused(`--layout is packaged or other, not "${layout}"`);
  if (release !== undefined && !Object.hasOwn(SUITES, release))
    throw new Refused(`--release is ${Object.keys(SUITES).join(" or ")}, not "${release}"`);
  return {
    release: Number(release ?? DEFAULT_VARIANT.release) as Release,
    tls,
    ...(server === undefined ? {} : { server }),
    ...(layout && { layout }),
    ...(hardened && { hardened }),
    ...(ipv6 && { ipv6 }),
    ...(consulLeaves && { consulLeaves }),
  };
}

function seedOf(text: string | undefined): number {
  if (text === undefined) return randomInt(1_000_000);
  if (!/^\d{1,9}$/.test(text)) throw new Refused(`--seed is a number, not "${text}"`);
  return Number(text);
}

function read(words: readonly string[]) {
  try {
    const options = {
      muster: { type: "string" },
      release: { type: "string" },
      hardened: { type: "boolean" },
      ipv6: { type: "boolean" },
      tls: { type: "boolean" },
      server: { type: "string" },
      layout: { type: "string" },
      "consul-leaves": { type: "boolean" },
      only: { type: "string" },
      seed: { type: "string" },
      help: { type: "boolean", short: "h" },
    } as const;
    return parseArgs({ args: [...words], options, allowPositionals: true });
  } catch (error) {
    throw new Refused(`${describeError(error)}\n\n${HELP}`);
  }
}
