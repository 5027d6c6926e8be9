/**
 * The catalogue of Muster's errors. Codes are stable, because scripts and agents of other versions rely on them. Each message says what was
 * wrong and where; each remedy says what to do.
 */
import type { status as Status } from "@grpc/grpc-js";

/** As in `@grpc/grpc-js`, which is too large to load for a number: every command of `muster` imports this file. */
const status = {
  INVALID_ARGUMENT: 3,
  NOT_FOUND: 5,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  OUT_OF_RANGE: 11,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
} as const satisfies Partial<typeof Status>;

interface Entry {
  /** The gRPC status that carries it. */
  readonly status: Status;
  /** What to do about it. */
  readonly remedy: string;
}

const UPGRADE_REMEDY = "Upgrade Muster's packages on that host, one minor version at a time: muster docs install";

const catalogue = {
  "bad-input": { status: status.INVALID_ARGUMENT, remedy: "Fix the input, and try again." },
  "no-such-problem": {
    status: status.NOT_FOUND,
    remedy: "`muster status --json` has the code of each problem as `reason`, and the muted ones under `muted`.",
  },
  "not-found": {
    status: status.NOT_FOUND,
    remedy: "Check the name: `muster clusters`, `muster hosts`, `muster products`, `muster runs`.",
  },
  "run-open": {
    status: status.FAILED_PRECONDITION,
    remedy: "A cluster has one run at a time: nothing was executed. Times are in UTC.",
  },
  "in-order": {
    status: status.FAILED_PRECONDITION,
    remedy: "A cluster can be part of only one job at a time: nothing was executed. Times are in UTC.",
  },
  "needs-cycle": {
    status: status.FAILED_PRECONDITION,
    remedy: "Break the dependency cycle: remove one cluster from `needs:` and apply the file.",
  },
  "cluster-needed": {
    status: status.FAILED_PRECONDITION,
    remedy: "Remove it from their `needs:` and apply their files, or remove them first.",
  },
  "units-held": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "Start the cluster first, or choose: --holds keep leaves its units blocked, and --holds lift lets them start.",
  },
  "ups-not-ready": {
    status: status.FAILED_PRECONDITION,
    remedy: "Correct that, then arm it again. The controller reads controller.yaml when it starts.",
  },
  "state-not-empty": {
    status: status.FAILED_PRECONDITION,
    remedy: "That state may be newer than the backup. To move it aside and restore anyway, add --replace.",
  },
  "restore-unfinished": {
    status: status.FAILED_PRECONDITION,
    remedy: "As root, with free space in the state folder: muster-controller restore FILE --replace",
  },
  "plan-refused": {
    status: status.FAILED_PRECONDITION,
    remedy: "Each refusal says when it passes and which flag overrides it.",
  },
  "cursor-expired": { status: status.OUT_OF_RANGE, remedy: "List again, and follow from the revision of that list." },
  "version-differs": {
    status: status.FAILED_PRECONDITION,
    remedy: "Read the stored cluster file, and base your change on it.",
  },
  "plan-changed": {
    status: status.FAILED_PRECONDITION,
    remedy: "Whoever asked must review the new plan and ask again, with its id if they use --plan.",
  },
  "approval-needed": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "`muster stop` and the other run commands request approval automatically. Root on a controller's host can bypass it: --without-approval",
  },
  "own-approval": {
    status: status.PERMISSION_DENIED,
    remedy: "Ask an approver, an operator or an admin of that cluster: `muster members`.",
  },
  "approval-over": {
    status: status.FAILED_PRECONDITION,
    remedy: "See what waits for an approval: `muster approvals`.",
  },
  "host-heard": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "A host whose agent answers is not dead: continue the run (`muster resume RUN`). To leave the host out, stop muster-agent there and wait until `muster hosts` says silent.",
  },
  "wrong-run-state": { status: status.FAILED_PRECONDITION, remedy: "See the run's state: `muster why RUN`." },
  "journal-unwritable": {
    status: status.FAILED_PRECONDITION,
    remedy: "Free space on the controller's disk or repair it, but delete nothing of Muster's state.",
  },
  "task-refused": {
    status: status.FAILED_PRECONDITION,
    remedy: "Correct the task in agent.yaml or agent.d, and reload that agent. A changed command needs a new plan.",
  },
  "hold-failed": {
    status: status.FAILED_PRECONDITION,
    remedy: "Check the node's unit with systemctl status, and that the agent can write to /etc/systemd/system.control.",
  },
  "not-leader": {
    status: status.FAILED_PRECONDITION,
    remedy: "Ask the leading controller. If none leads, try again in a few seconds, or run muster doctor.",
  },
  "definition-invalid": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "Correct the file; muster check FILE lists its errors. The controller reads a changed definition within 10 s.",
  },
  "newer-journal": {
    status: status.FAILED_PRECONDITION,
    remedy: "Install that version of Muster here too, or let a controller that has it lead.",
  },
  "lease-lost": {
    status: status.ABORTED,
    remedy: "Another controller leads now: ask it whether the request took effect.",
  },
  "stale-epoch": { status: status.ABORTED, remedy: "Another controller leads now; this one must stop." },
  "other-journal": {
    status: status.FAILED_PRECONDITION,
    remedy: "If the journal was really replaced, run on that host: muster-agent accept-journal ID",
  },
  "other-digest": {
    status: status.FAILED_PRECONDITION,
    remedy: "Install the same product definition on the controller and on this host.",
  },
  "unknown-product": { status: status.FAILED_PRECONDITION, remedy: "Install the product definition on this host." },
  "unknown-action": {
    status: status.FAILED_PRECONDITION,
    remedy: "An agent runs only actions of its own definitions.",
  },
  "bad-parameter": {
    status: status.INVALID_ARGUMENT,
    remedy: "The full value of each parameter must match its pattern in the product definition.",
  },
  "command-void": {
    status: status.FAILED_PRECONDITION,
    remedy: "This command id was closed as never run and stays refused; retry the step to get a new id.",
  },
  "ledger-corrupt": {
    status: status.DATA_LOSS,
    remedy: "Check on the host whether the command ran, then retry the step.",
  },
  "ledger-failing": {
    status: status.UNAVAILABLE,
    remedy: "Check the disk that has the agent's state on the host; nothing was started.",
  },
  "ledger-full": { status: status.RESOURCE_EXHAUSTED, remedy: "Free disk space on the host." },
  "no-secret": {
    status: status.FAILED_PRECONDITION,
    remedy: "Write the secret into that file on the host, as one line, then retry the step.",
  },
  "cannot-patch": {
    status: status.FAILED_PRECONDITION,
    remedy: "Correct `patching` or `power` in that host's agent.yaml, and restart its agent.",
  },
  "observe-only": {
    status: status.FAILED_PRECONDITION,
    remedy: "Use --manual, or remove observeOnly from that host's agent.yaml and restart its agent.",
  },
  "node-busy": {
    status: status.FAILED_PRECONDITION,
    remedy: "Nothing was started. Retry the step when that has ended.",
  },
  "too-late": {
    status: status.ABORTED,
    remedy: "The host or its disk was suspended; nothing was started. Check the host, then retry the step.",
  },
  "no-binary": { status: status.FAILED_PRECONDITION, remedy: "Check the path in the product's options, and the host." },
  "unsafe-program": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "A program that runs as root, and every folder above it, must be writable only by root: fix the owner or mode of that path.",
  },
  "cannot-become-user": {
    status: status.FAILED_PRECONDITION,
    remedy: "Run the agent as root or as that user, and create the user if it is missing.",
  },
  "state-in-use": {
    status: status.FAILED_PRECONDITION,
    remedy: "Stop the other daemon that uses this state folder, or configure another one.",
  },
  "runner-away": {
    status: status.UNAVAILABLE,
    remedy: "The host cannot start processes: check systemd, D-Bus and process limits there.",
  },
  "bus-away": { status: status.UNAVAILABLE, remedy: "Check NATS (muster-nats.service); Muster waits for it." },
  "no-stream": {
    status: status.UNAVAILABLE,
    remedy: "NATS lost its store, or no controller has run yet: start the controller, it creates the streams.",
  },
  "stream-differs": {
    status: status.FAILED_PRECONDITION,
    remedy: "That stream was created by hand: move it away, or point nats.servers at Muster's own NATS.",
  },
  "journal-lost": {
    status: status.UNAVAILABLE,
    remedy: "Start the controller again: it restores the journal from its own files.",
  },
  "foreign-journal": {
    status: status.FAILED_PRECONDITION,
    remedy:
      "Point nats.servers at this controller's own NATS; or, to take over what NATS has, move the state directory away.",
  },
  "controller-running": {
    status: status.FAILED_PRECONDITION,
    remedy: "One controller per state directory: stop the other one, or set another `state`.",
  },
  "agent-away": {
    status: status.UNAVAILABLE,
    remedy: "Check muster-agent.service on that host and the network between.",
  },
  "controller-away": {
    status: status.UNAVAILABLE,
    remedy:
      "Check that muster-controller runs there. To use another one: muster login HOST:PORT, or --controller HOST:PORT.",
  },
  "agent-outdated": { status: status.FAILED_PRECONDITION, remedy: UPGRADE_REMEDY },
  "controller-outdated": { status: status.FAILED_PRECONDITION, remedy: UPGRADE_REMEDY },
  "no-nats-server": {
    status: status.FAILED_PRECONDITION,
    remedy: "Install it: apt-get install nats-server, or put a release from nats.io on PATH.",
  },
  "plain-text-exposed": {
    status: status.FAILED_PRECONDITION,
    remedy: "Join this host to the fleet, or configure tls (ca, cert, key), or listen on a Unix socket: unix:/PATH",
  },
  "not-allowed": {
    status: status.PERMISSION_DENIED,
    remedy: "Ask an admin of this fleet, or log in on the controller's host as root.",
  },
  "no-certificate": {
    status: status.UNAUTHENTICATED,
    remedy: "Log in: muster login HOST:PORT. Or run the command as root on the controller's host.",
  },
  "no-session": {
    status: status.UNAUTHENTICATED,
    remedy:
      "Log in again: muster login, or muster console for a browser. A program needs a valid token or certificate.",
  },
  "provider-away": {
    status: status.UNAVAILABLE,
    remedy: "Try again. Open sessions, certificates and root on a controller's host work without the provider.",
  },
  "not-delivered": {
    status: status.UNAVAILABLE,
    remedy: "Check the address and the secret in controller.yaml, and that this host may reach that service.",
  },
  "no-table": { status: status.INVALID_ARGUMENT, remedy: "Pass the command's complete standard output." },
  internal: { status: status.INTERNAL, remedy: "This is a bug in Muster: report it with the log." },
} as const satisfies Record<string, Entry>;

export type ErrorCode = keyof typeof catalogue;

export const errorCodes = Object.keys(catalogue) as ErrorCode[];

/** An error of the catalogue. `message` is for people; `code` is for programs. */
export class MusterError extends Error {
  readonly code: ErrorCode;
  constructor(code: ErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "MusterError";
    this.code = code;
  }
  get remedy(): string {
    return catalogue[this.code].remedy;
  }
  get status(): Status {
    return catalogue[this.code].status;
  }
}

export function isErrorCode(text: string): text is ErrorCode {
  return Object.hasOwn(catalogue, text);
}

/** A write reached a controller that does not lead. */
export class NotLeaderError extends MusterError {
  /** Address of the leading controller, if known. */
  readonly leader: string | null;
  constructor(leader: string | null) {
    super(
      "not-leader",
      `this controller does not lead; ${leader === null ? "the leader is unknown" : `${leader} does`}`,
    );
    this.name = "NotLeaderError";
    this.leader = leader;
  }
}

/** One problem at one place of an input file. `line` counts from 1; 0 means the whole file. */
export interface Problem {
  readonly file: string;
  readonly line: number;
  readonly message: string;
  readonly fix: string;
}

/** All problems of an input at once. */
export class InputError extends MusterError {
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super("bad-input", problems.map((p) => `${p.file}:${p.line}: ${p.message} (${p.fix})`).join("\n"));
    this.name = "InputError";
    this.problems = problems.map(({ file, line, message, fix }) => ({ file, line, message, fix }));
  }
}

/** The result of `work`, or `fallback` if it throws. For reading what may be missing or damaged, where the reason does not matter. */
export function tryOr<T, F>(work: () => T, fallback: F): T | F {
  try {
    return work();
  } catch {
    return fallback;
  }
}
