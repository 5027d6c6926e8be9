/**
 * `npm run lab -- test` without a product: a drill of each product on new hosts.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { VERSION } from "../../../shared/version.ts";
import { renumbered } from "../../support/packages.ts";
import { atscale } from "../atscale/drilled.ts";
import { REPOSITORY } from "../hosts.ts";
import { installPart } from "../install-muster.ts";
import type { Lab } from "../lab.ts";
import { type Packages, packageFiles, packagesOf } from "../muster-packages.ts";
import { ocient } from "../ocient/drilled.ts";
import { keepResults, type Results } from "../report/results.ts";
import { summary } from "../report/table.ts";
import { singlestore } from "../singlestore/drilled.ts";
import { drill } from "./drill.ts";
import type { Drilled } from "./drilled.ts";

export const DRILLED: readonly Drilled[] = [ocient, singlestore, atscale];

/** Boots new hosts with the database and Muster on them. */
export type Boot = (product: string) => Promise<Lab>;

/** Returns whether every run ended well and nothing was harmed. */
export async function drillAll(
  named: readonly Drilled[],
  seed: number,
  clone: string,
  boot: Boot,
  say: (line: string) => void,
): Promise<boolean> {
  say(`seed ${seed}`);
  const newer = await newerOf(await packagesOf(clone));
  const one = async (drilled: Drilled): Promise<Results> => {
    await using lab = await boot(drilled.product);
    const upgrade = async () => {
      await installPart(lab, drilled.admin, "controller", newer);
      await Promise.all(drilled.members.map((host) => installPart(lab, host, "agent", newer)));
    };
    const results = await drill({ drilled, hosts: lab, place: lab.place, seed, upgrade, keep: keepResults, say });
    console.log(summary(results));
    return results;
  };
  // All at once: most of the time they wait for something. One that breaks down must not take the others' results along.
  const ended = await Promise.allSettled(named.map(one));
  for (const each of ended) if (each.status === "rejected") throw each.reason;
  return ended.every((each) => each.status === "fulfilled" && wentWell(each.value));
}

/** What was refused or given up must have come to its end later. */
const wentWell = ({ trials }: Results) =>
  trials.every(({ harm }) => harm.length === 0) &&
  trials.every(({ procedure }) => trials.findLast((later) => later.procedure === procedure)?.ended === "done");

/** The same files as the next minor version: the furthest that works together with this one. */
async function newerOf(packages: Packages): Promise<Packages> {
  const digest = createHash("sha256").update(packages.checksums).digest("hex").slice(0, 12);
  const folder = join(REPOSITORY, `.tools/lab/packages/newer-${digest}`);
  if (!existsSync(folder)) {
    const [major = "0", minor = "0"] = VERSION.split(".");
    const making = `${folder}.${process.pid}`;
    mkdirSync(making, { recursive: true });
    const names = ["muster-runtime", "muster-agent", "muster", "muster-controller"];
    for (const deb of packageFiles(packages, names)) await renumbered(deb, `${major}.${Number(minor) + 1}.0`, making);
    renameSync(making, folder);
  }
  return { folder, checksums: digest };
}
