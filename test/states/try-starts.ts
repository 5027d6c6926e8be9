/** Judges whether some request brings a cluster to serve. Each attempt has a site of its own. */

import { completeAdvice, readAdvice } from "../simulation/advised-person.ts";
import { listNodesThatAre, type State } from "./cases.ts";
import type { Finding } from "./judges.ts";
import { LAYOUTS } from "./layouts.ts";
import type { StateSite } from "./state-site.ts";
import { awaitEnding, formatDryRun, readPlan, typeRequest } from "./type-request.ts";

/** The status, a plan, a run, and the answers to a few pauses. */
const MAX_SCREENS = 8;

export async function tryStarts(state: State, openSite: () => Promise<StateSite>): Promise<Finding[]> {
  const off = listNodesThatAre(state, "off");
  const attempts = [
    ...(off.length > 0 ? [(site: StateSite) => tryRequest(site, `start db --without ${off}`)] : []),
    (site: StateSite) => tryRequest(site, "start db"),
    tryAdvice,
  ];
  const tried: string[] = [];
  for (const attempt of attempts) {
    const site = await openSite();
    tried.push(await attempt(site));
    if (LAYOUTS[state.product].serves(site.stage.world)) return [];
  }
  return [{ kind: "cannot be started", seen: tried.join(" / ") }];
}

async function tryRequest(site: StateSite, request: string): Promise<string> {
  const plan = await readPlan(site, request);
  if (plan) {
    const { is, says } = await typeRequest(site, plan.line);
    return `${plan.line}: ${is} ${says}`;
  }
  const { out } = await site.muster(`${formatDryRun(request)} -o json`);
  const { refused = [] } = JSON.parse(out) as { refused?: { rule: string }[] };
  return `${request}: refused by ${[...new Set(refused.map(({ rule }) => rule))].join(", ")}`;
}

async function tryAdvice(site: StateSite): Promise<string> {
  const typed: string[] = [];
  let screen = (await site.muster("status db")).out;
  for (let advice = readAdvice(screen); advice && typed.length < MAX_SCREENS; advice = readAdvice(screen)) {
    if (typed.includes(advice)) break;
    typed.push(advice);
    const { out, err } = await site.muster(completeAdvice(advice));
    screen = out + err;
    if (!site.isMoving()) continue;
    if ((await awaitEnding(site)).is === "waiting") break;
    screen = (await site.muster("why db")).out;
  }
  return `the advice: ${typed.join("; ") || "none"}`;
}
