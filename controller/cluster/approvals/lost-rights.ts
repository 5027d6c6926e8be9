/** Checks that the people who requested and approved a job still have the rights to do so. The job may begin days later. Pure. */
import { mayAct, type Rights, type Role } from "../../../shared/roles.ts";
import { type GivenApproval, isStanding } from "./approval.ts";
import { isSamePerson } from "./second-person.ts";

export const RIGHTS_LOST = "rights-lost";

export interface Backing {
  readonly who: string;
  readonly approval?: GivenApproval;
  /** The people who resumed the job after the rule `rights-lost` had paused it, and so took responsibility for it. */
  readonly adoptedBy?: readonly string[];
}

/**
 * Returns a message that says who has lost their rights and who may resume the job, or null if the job may go on. `rightsOf` looks up a
 * name from the journal, and returns null if there is no such person.
 */
export function findLostRights(
  { who, approval, adoptedBy = [] }: Backing,
  clusters: readonly string[],
  rightsOf: (who: string) => Rights | null,
): string | null {
  // The UPS and autostart act for the site, whoever has turned them on.
  if (isStanding(approval)) return null;
  const hasRight = (name: string, role: Role): boolean => {
    const rights = rightsOf(name);
    return rights !== null && clusters.every((cluster) => mayAct(rights, role, cluster));
  };
  const where = clusters.join(", ");
  const [first, ...others] = [who, ...adoptedBy].filter((name) => hasRight(name, "operator"));
  if (first === undefined)
    return `${who}, who asked for it, is no operator of ${where} any more. An operator who still wants it may resume it`;
  if (approval?.is !== "given" || hasRight(approval.who, "approver")) return null;
  if (others.some((name) => !isSamePerson(name, first))) return null;
  return `${approval.who}, who approved it, is no approver of ${where} any more. An operator other than ${first} may resume it`;
}
