/** What a host's agent reports of its updates, kernels and need to reboot. An agent that is not present says nothing about today. Pure. */
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { HostInventory } from "../../../shared/wire/generated/muster/controller/v1/HostInventory.ts";
import type { AgentPresence } from "../../cluster/observations/agent-presence.ts";

export const ANSWERS = ["yes", "no", "unknown"] as const;
const QUESTIONS = ["hasUpdates", "needsReboot"] as const;
type Question = (typeof QUESTIONS)[number];

const REBOOT_ANSWERS: Readonly<Record<string, string>> = { NEEDED: "yes", NOT_NEEDED: "no" };

export const describeUnknownInventory = (reason: string): HostInventory => ({
  ...{ hasUpdates: "unknown", updates: -1, securityUpdates: -1, heldUpdates: -1, updatesReason: reason },
  ...{ needsReboot: "unknown", rebootReason: reason, runningKernel: "", newestKernel: "", lastInstallMs: 0, ageMs: -1 },
});

/** `now`: the controller's monotonic time. */
export function inventoryView(presence: AgentPresence, now: number): HostInventory {
  if (presence.is !== "present") return describeUnknownInventory("its agent is not reporting");
  const { heartbeat, receivedAt } = presence.lastSeen;
  if (!heartbeat.inventory) return describeUnknownInventory("its agent reports no inventory");
  const { updates, reboot, lastInstallMs, ageMs, ...texts } = heartbeat.inventory;
  const needsReboot = REBOOT_ANSWERS[reboot] ?? "unknown";
  const isRead = Boolean(updates) || needsReboot !== "unknown" || lastInstallMs > 0;
  return {
    hasUpdates: updates ? (updates.all > 0 ? "yes" : "no") : "unknown",
    updates: updates?.all ?? -1,
    securityUpdates: updates?.security ?? -1,
    heldUpdates: updates?.held ?? -1,
    updatesReason: sanitize(texts.updatesReason),
    needsReboot,
    rebootReason: sanitize(texts.rebootReason),
    runningKernel: sanitize(texts.runningKernel),
    newestKernel: sanitize(texts.newestKernel),
    lastInstallMs,
    ageMs: isRead ? Math.round(ageMs + now - receivedAt) : -1,
  };
}

/**
 * Returns the hosts that give every wanted answer, and the number of those that are left out only because an answer is unknown.
 * Throws MusterError("bad-input") for an answer that does not exist.
 */
export function filterByInventory<Host extends { readonly inventory?: Partial<Record<Question, string>> | null }>(
  hosts: readonly Host[],
  wanted: Readonly<Record<Question, string>>,
): { readonly matching: Host[]; readonly unknownHosts: number } {
  const asked = QUESTIONS.filter((question) => wanted[question] !== "");
  const wrong = asked.find((question) => !ANSWERS.some((answer) => answer === wanted[question]));
  if (wrong) throw new MusterError("bad-input", `${wrong} takes yes, no or unknown`);
  const listOtherAnswers = ({ inventory }: Host): string[] =>
    asked.flatMap((question) =>
      inventory?.[question] === wanted[question] ? [] : (inventory?.[question] ?? "unknown"),
    );
  const possible = hosts.filter((host) => listOtherAnswers(host).every((answer) => answer === "unknown"));
  const matching = possible.filter((host) => listOtherAnswers(host).length === 0);
  return { matching, unknownHosts: possible.length - matching.length };
}
