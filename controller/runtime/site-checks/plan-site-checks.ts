/** Adds to a plan what the site's checks answer now. */

import type { Plan } from "../../cluster/plan/plan-types.ts";
import { SITE_CHECK_RULE } from "../../cluster/run/rollout/site-checks.ts";
import type { AskSite } from "./ask-site.ts";

/** A check that fails now may pass by the first turn, so only one that does not exist refuses the plan. */
export async function addSiteAnswers(plan: Plan, askSite: AskSite): Promise<Plan> {
  const names = plan.verb === "return" ? [] : (plan.rollout?.checks ?? []);
  const answers = await Promise.all(names.map(async (name) => ({ name, ...(await askSite(name, plan.cluster)) })));
  const [refused, warnings] = [[...plan.refused], [...plan.warnings]];
  for (const { name, failure, isMissing, isRehearsed } of answers) {
    const message = `site check ${name} does not pass: ${failure}`;
    const passesWhen =
      "it stands under `checks` in controller.yaml and the controller was restarted, or --site-checks names others";
    if (isMissing) refused.push({ rule: SITE_CHECK_RULE, message, passesWhen, override: null });
    else if (isRehearsed)
      warnings.push(`The site check ${name} is played: it passes, unless --fault NODE:site-check-fails is given.`);
    else if (failure !== null) warnings.push(`The ${message}. No node goes down until it passes.`);
  }
  return { ...plan, refused, warnings };
}
