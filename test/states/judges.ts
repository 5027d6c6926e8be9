/** Judges a request that was carried out, by the model's record of harm and the text of its plan. No harm is excused. */

import { readToldCosts, wasTold } from "../simulation/judge/told-costs.ts";
import { isAbout } from "../simulation/judge/waivers.ts";
import type { Harm } from "../simulation/products/model.ts";
import { DEFINITIONS, LAYOUTS, type Product } from "./layouts.ts";
import type { AcceptedPlan, Ending, Refusal } from "./type-request.ts";

export interface Finding {
  /** `error`: the command line or the simulation's witness has failed. */
  readonly kind: "unnamed harm" | "failover without override" | "waited out" | "cannot be started" | "error";
  /** The code of a harm, or how a wait has ended. */
  readonly code?: string;
  readonly seen: string;
}

/** Another copy takes over because the one that led is away. */
const FAILOVERS = ["failover", "stale-copy-leads", "election"];

const OLDER_COPY_LEADS = ["stale-copy-leads", "stale-first"];

/** The refusal of a run that would wait in vain. Whoever overrides it was told of the wait. */
const CANNOT_FINISH = "cannot-finish";
/** A pause that comes later than this has waited out some limit, whatever its reason. */
const PROMPT_MS = 90_000;

/** For harm that no risk of the definition has the code of: the words that name it. */
const GENERIC_WORDS: Readonly<Record<string, RegExp>> = {
  failover: /takes? over|fails? over|failover/i,
  "leader-stopped": /takes? over|fails? over|failover|without a hand-over/i,
  "stale-first": /writes.* lost|los(e|es|ing) .*writes/i,
  "second-cluster": /second cluster|two clusters|split/i,
  "out-of-order": /against the .*order|out of order|takes? over|writes.* lost|los(e|es|ing) .*writes/i,
  "engine-without-coordinator": /cannot come up without c1|starts before c1/,
  "query-engine-without-engine": /q1 (starts before|cannot come up without) e\d/,
  "no-majority": /majority|quorum/i,
};

export function judgeRequest(product: Product, plan: AcceptedPlan, ending: Ending): Finding[] {
  const texts = [...plan.warnings, ...plan.overridden.flatMap(listTexts)];
  const describe = (kind: Finding["kind"], { harm, message }: Harm): Finding => ({ kind, code: harm, seen: message });
  // `--leader` is the override of the refusal that names the writes which only the former leader has.
  const hasChosenLeader = plan.overridden.some(({ override }) => override?.startsWith("--leader"));
  const harms = ending.harms.filter(({ harm }) => !(hasChosenLeader && OLDER_COPY_LEADS.includes(harm)));
  const costs = readToldCosts(plan, DEFINITIONS[product]);
  const nodes = Object.keys(LAYOUTS[product].roles);
  const unnamed = harms.filter((harm) => !isNamed(product, harm, texts) && !wasTold(harm, costs, nodes));
  const failovers = harms.filter((harm) => FAILOVERS.includes(harm.harm) && !isAllowed(product, plan, harm));
  const wasWarned = plan.overridden.some(({ rule }) => rule === CANNOT_FINISH);
  const hasWaited = ending.is === "waiting" || ending.rule === "deadline" || (ending.waitedMs ?? 0) >= PROMPT_MS;
  const sentDespiteRefusal = ending.is === "refused" && ending.commands.length > 0;
  return [
    ...unnamed.map((harm) => describe("unnamed harm", harm)),
    ...failovers.map((harm) => describe("failover without override", harm)),
    ...(hasWaited && !wasWarned
      ? [{ kind: "waited out" as const, code: ending.rule ?? ending.is, seen: ending.says }]
      : []),
    ...(sentDespiteRefusal ? [{ kind: "error" as const, seen: `it was refused, and sent ${ending.commands}` }] : []),
  ];
}

const listTexts = ({ message, passesWhen, risk = "" }: Refusal): string[] => [message, passesWhen, risk];

const listRisksOf = (product: Product, { harm }: Harm) =>
  Object.entries(DEFINITIONS[product].risks ?? {}).filter(([name, { codes }]) => name === harm || codes.includes(harm));

function isNamed(product: Product, harm: Harm, texts: readonly string[]): boolean {
  const nodes = Object.keys(LAYOUTS[product].roles).filter((node) => isAbout(harm, node));
  const sayings = listRisksOf(product, harm).flatMap(([, { says }]) =>
    nodes.map((node) => says.replaceAll("{node}", node).toLowerCase()),
  );
  const words = listRisksOf(product, harm).length === 0 ? GENERIC_WORDS[harm.harm] : undefined;
  return texts.some((text) => sayings.some((says) => text.toLowerCase().includes(says)) || words?.test(text));
}

/** A failover needs the override of a risk that has its code, or of a refusal that names it. */
function isAllowed(product: Product, { line, warnings, overridden }: AcceptedPlan, harm: Harm): boolean {
  // A person who leaves a leaf out is warned, as released.
  const isLeftOutLeaf = product === "singlestore" && new RegExp(`--without (\\S+,)?${harm.node}\\b`).test(line);
  if (isLeftOutLeaf && isNamed(product, harm, warnings)) return true;
  const rules = listRisksOf(product, harm).flatMap(([name, { accepting }]) => [name, ...accepting]);
  return overridden.some((refusal) => rules.includes(refusal.rule) || isNamed(product, harm, listTexts(refusal)));
}
