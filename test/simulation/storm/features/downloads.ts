/** Hosts that download their updates ahead of a patch, and what goes wrong with that. A part of the feature `patches`. */

import { SERVER_PACKAGE } from "../../hosts/packages.ts";
import type { Dice } from "../../kernel/dice.ts";
import type { StormSite } from "../storm-site.ts";

export function drawDownloads(site: StormSite, setupDice: Dice) {
  const { world, stage } = site;
  const { packages } = world;
  const calm = (): void => packages.failsOnce.clear();
  if (!setupDice.chance(0.5)) return { disturbances: {}, calm };
  for (const host of stage.hosts.keys()) packages.hosts.add(host);
  judgeDownloads(site);
  const disturbances = {
    "the next download fails"(dice: Dice) {
      const host = dice.pick([...packages.hosts]);
      site.say(`the next download fails on ${host}`);
      packages.failsOnce.add(host);
    },
    "the downloaded packages are deleted"(dice: Dice) {
      const host = dice.pick([...packages.hosts]);
      site.say(`the downloaded packages are deleted on ${host}`);
      packages.fetched.delete(host);
    },
    "the mirror offers a new release of the database"() {
      site.say("the mirror offers a new release of the database");
      const others = packages.updates.filter(({ name }) => name !== SERVER_PACKAGE);
      packages.updates = [...others, { name: SERVER_PACKAGE, from: "3.5.1-1", to: "4.0.0-1" }];
    },
  };
  return { disturbances, calm };
}

/** No job begins a run before its hosts have their packages, and none installs a new release that nobody has accepted. */
function judgeDownloads({ world, stage, fault }: StormSite): void {
  const { packages } = world;
  const hostsOf = new Map<string, Set<string>>();
  let isAccepted = false;
  stage.witness.onJobEvent.add((event, log) => {
    const accepted = "steps" in event ? event.options.overrides : event.type === "order-resumed" ? event.accept : [];
    isAccepted ||= accepted?.some((rule) => rule.startsWith("version-changed")) ?? false;
    if ("steps" in event)
      hostsOf.set(log, new Set(event.steps.flatMap(({ verb, host }) => (verb === "patch" && host) || [])));
    if (event.type === "order-skipped") hostsOf.delete(log);
  });
  stage.witness.onEvent.add((log, _n, event) => {
    const job = event.type === "run-created" ? event.parentJob?.id : undefined;
    const lacking = [...(hostsOf.get(job ?? "") ?? [])].filter((host) => !packages.completed.has(`${job} ${host}`));
    if (lacking.length > 0) fault(`download: ${log} of ${job} began before ${lacking} had its packages`);
  });
  packages.onInstall = (host, changes) => {
    if (!isAccepted && changes.some(({ name }) => name === SERVER_PACKAGE))
      fault(`download: a new release was installed on ${host}, and nobody has accepted it`);
  };
}
