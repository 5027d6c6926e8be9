import { formatSteering, type SteeringRequest } from "../../../../shared/advice/format-request.ts";

/** One thing that a person can ask of a run or a job, with its exact command and its consequences. */
export interface Choice {
  readonly does: string;
  readonly command: string;
  /** The consequences of this choice. */
  readonly follows: string;
  /** The codes of the harm that `follows` names. */
  readonly risks?: string[];
  /** Set only on the first choice, and only if that works once the cause of the pause is removed, and adds no risk. */
  readonly recommended?: boolean;
  /** What the command asks of the controller; absent if it does something else, such as a capture. */
  readonly asks?: SteeringRequest["do"];
  /** The overrides that a resume accepts. */
  readonly accept?: string[];
  /** The node of a retry or a skip. */
  readonly node?: string;
  /** The host that `host-dead` declares dead. */
  readonly host?: string;
}

/** The fields of a choice that say what it asks, for people and for programs. */
export const askFor = (request: SteeringRequest): Pick<Choice, "command" | "asks" | "accept" | "node" | "host"> => ({
  command: formatSteering(request),
  asks: request.do,
  ...("overrides" in request && request.overrides && { accept: [...request.overrides] }),
  ...("node" in request && { node: request.node }),
  ...("host" in request && { host: request.host }),
});
