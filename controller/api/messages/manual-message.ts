/** What a manual run asks of the person, as part of its wire message. */
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import {
  mayFail,
  needsConfirmation,
  offerConfirmation,
  offerOverruling,
  type ShutGate,
} from "../../cluster/run/attended/person-word.ts";
import { freshTimers } from "../../cluster/run/base/timers.ts";
import { listPending, listShown } from "../../cluster/run/model/evolve-manual.ts";
import { findSoak } from "../../cluster/run/model/evolve-rollout.ts";
import { offerSoakEnd } from "../../cluster/run/rollout/rollout-choices.ts";
import type { StepViewInput } from "./step-message.ts";

/** Most gates open sooner, and nobody should be invited past one that is about to. */
const OFFER_AFTER_MS = { unread: 20_000, shut: 120_000, advancing: Number.POSITIVE_INFINITY };

export function manualView(
  { run, ...sight }: StepViewInput,
  wallMs: number,
): Pick<RunMessage, "commands" | "withdrawn" | "choices"> {
  if (run.status.is !== "running") return { commands: [], withdrawn: [], choices: [] };
  if (!run.options?.manual || findSoak(run)) return { commands: [], withdrawn: [], choices: offerSoakEnd(run) };
  const { speed } = sight.observations;
  const shown = listShown(run);
  const isStuck = ({ standing }: ShutGate): boolean =>
    shown.length === 0 && (wallMs - run.lastAtMs) * speed >= OFFER_AFTER_MS[standing];
  return {
    commands: shown.map(({ command, typed, isRepeated }) => ({
      ...{ id: command.id, node: command.node, action: command.action, ...typed },
      needsConfirmation: needsConfirmation(run, command),
      mayFail: mayFail(run, sight.definition, command),
      confirmation: offerConfirmation(run, command),
      parameters: { ...command.parameters },
      repeated: isRepeated,
    })),
    withdrawn: listPending(run).flatMap(({ command, isWithdrawn }) => (isWithdrawn ? command.id : [])),
    choices: offerOverruling(run, { ...sight, speed, timers: freshTimers }, isStuck),
  };
}
