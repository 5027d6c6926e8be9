/** Checks the ticket of a change before it starts, for the clusters whose files ask for one. */
import { runInNewContext } from "node:vm";
import type { Cluster, TicketRule } from "../../../shared/cluster/cluster.ts";
import { whole } from "../../../shared/definition/options.ts";
import { MusterError, tryOr } from "../../../shared/errors.ts";
import { isDisruptive } from "../../../shared/job-need.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { type GivenApproval, isStanding } from "../../cluster/approvals/approval.ts";
import { applyOverrides, TICKET_RULE } from "../../cluster/plan/checks/overrides.ts";
import type { Plan, Refusal } from "../../cluster/plan/plan-types.ts";
import { listRebootNeighbours } from "../../cluster/plan/reboots.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { hasDeadline, type JobScope } from "../../store/jobs/scope.ts";
import { type AskSite, connectSiteChecks } from "./ask-site.ts";

/** A careless pattern can take for ever on a long text, and would block the controller. */
const MATCH_WITHIN_MS = 200;

interface TicketRequest extends JobScope {
  readonly ticket: string;
  readonly reason: string;
  readonly approval?: GivenApproval | null | undefined;
}

/** Adds the result of the check to the plans of a change. */
export type TicketVerdict = (plans: readonly Plan[]) => Plan[];

/** Returns null at once if no ticket is needed, so that such a change waits for nothing. Throws bad-input. */
export type CheckTickets = (request: TicketRequest) => Promise<TicketVerdict> | null;

export function createTicketCheck(
  clusters: Pick<ClusterRegistry, "all">,
  askSite: AskSite = connectSiteChecks({}),
): CheckTickets {
  return (request) => {
    const { verb, options, reason, approval = null } = request;
    // The UPS and autostart have a standing approval.
    if (!isDisruptive(verb) || isStanding(approval)) return null;
    const fleet = clusters.all();
    const named = fleet.flatMap(({ cluster }) => (request.clusters.includes(cluster.name) ? cluster : []));
    const rules = [...named, ...listRebootNeighbours(request, fleet)].flatMap(({ name, ticket }) =>
      ticket ? { cluster: name, ...ticket } : [],
    );
    if (rules.length === 0) return null;
    if (options.overrides.includes(TICKET_RULE) && reason.trim() === "")
      throw new MusterError(
        "bad-input",
        `--override ${TICKET_RULE} needs a reason for the journal; add --reason "..."`,
      );
    const finding = rules.map(async (rule) => ({
      cluster: rule.cluster,
      refusal: await findRefusal(request, rule, askSite),
    }));
    return Promise.all(finding).then((found) => (plans) => {
      const planned = new Set(plans.map(({ cluster }) => cluster));
      return plans.map((plan, index) => {
        // A cluster that only shares a host has no plan of its own.
        const own = found.filter(({ cluster }) => (planned.has(cluster) ? cluster === plan.cluster : index === 0));
        const { refused, overridden } = applyOverrides(
          own.flatMap(({ refusal }) => refusal ?? []),
          options.overrides,
        );
        return { ...plan, refused: [...plan.refused, ...refused], overridden: [...plan.overridden, ...overridden] };
      });
    });
  };
}

async function findRefusal(
  { verb, ticket, options }: TicketRequest,
  { cluster, pattern, check }: TicketRule & { readonly cluster: string },
  askSite: AskSite,
): Promise<Refusal | null> {
  // A deadline leaves no time for a ticket, and what repairs a change must be possible after its ticket was closed.
  const isUrgent = hasDeadline(options) || Boolean(options.resumes || options.undo);
  const refuse = (message: string, passesWhen: string, mayOverride = isUrgent): Refusal => ({
    ...{ rule: TICKET_RULE, message, passesWhen },
    ...(mayOverride ? { override: TICKET_RULE, risk: "needs --reason" } : { override: null }),
  });
  const giveOne = `--ticket names one that matches ${pattern}`;
  if (ticket === "") return refuse(`a ${verb} of ${cluster} needs a ticket`, giveOne);
  if (!matches(pattern, ticket)) return refuse(`"${ticket}" does not have the form of a ticket of ${cluster}`, giveOne);
  if (check === undefined) return null;
  if (isUrgent && options.overrides.includes(TICKET_RULE))
    return refuse(`the check ${check} was not asked about ${ticket}`, "the override is left out");
  const { failure, isRejected } = await askSite(check, cluster, ticket);
  if (failure === null) return null;
  return isRejected
    ? refuse(`the check ${check} does not confirm ${ticket}: ${failure}`, "it confirms the ticket")
    : refuse(`the check ${check} cannot say whether ${ticket} is valid: ${failure}`, "it answers again", true);
}

const matches = (pattern: string, ticket: string): boolean =>
  tryOr(
    () => runInNewContext("form.test(ticket)", { form: whole(pattern), ticket }, { timeout: MATCH_WITHIN_MS }),
    false,
  );

/** For the notes of a plan. */
export const describeTicket = ({ name, ticket }: Cluster, verb: Verb): string[] =>
  ticket && isDisruptive(verb)
    ? [`A ${verb} of ${name} starts only with a --ticket that matches ${ticket.pattern}.`]
    : [];
