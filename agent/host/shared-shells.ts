/** The checks before a command run together, and take turns in one shell for each user. */
import type { Ending } from "./bounded-command.ts";
import type { ProbeProcessGroups } from "./probe-process-groups.ts";
import type { Argv } from "./run-as.ts";
import { openShell, type UserShell } from "./user-shell.ts";

/** A script that takes longer may hang, so the next one gets another shell. */
const TURN_MS = 100;
/** Enough for a probe that waits for the result of another. */
const IDLE_MS = 100;
/** A shell keeps the groups that its user had when it started, so an older one gets no further script. */
const FRESH_MS = 1_000;

interface OpenShell {
  readonly shell: UserShell;
  readonly openedMs: number;
  closing?: NodeJS.Timeout;
}

interface Queue {
  turn: Promise<void>;
  readonly idle: Set<OpenShell>;
}

export interface ShellScript {
  /** Starts `sh -s` as the user. */
  readonly argv: Argv;
  readonly script: string;
  /** On the scale of `performance.now()`. */
  readonly endMs: number;
}

const queuesOfAgents = new WeakMap<ProbeProcessGroups, Map<string, Queue>>();

function findQueue(argv: Argv, groups: ProbeProcessGroups): Queue {
  const queues = queuesOfAgents.get(groups) ?? new Map<string, Queue>();
  const queue = queues.get(argv.join("\0")) ?? { turn: Promise.resolve(), idle: new Set() };
  queuesOfAgents.set(groups, queues.set(argv.join("\0"), queue));
  return queue;
}

export async function runInShell(
  { argv, script, endMs }: ShellScript,
  groups: ProbeProcessGroups,
  stop: AbortSignal,
): Promise<Ending> {
  const queue = findQueue(argv, groups);
  const [before, turn] = [queue.turn, Promise.withResolvers<void>()];
  queue.turn = turn.promise;
  await before;
  const overrun = setTimeout(turn.resolve, TURN_MS);
  try {
    if (stop.aborted) return { kind: "stopped" };
    const open = takeIdle(queue) ?? { shell: openShell(argv, groups), openedMs: performance.now() };
    const ending = await open.shell.run(script, Math.max(1, endMs - performance.now()), stop);
    queue.idle.add(open);
    open.closing = setTimeout(() => {
      queue.idle.delete(open);
      open.shell.close();
    }, IDLE_MS);
    return ending;
  } finally {
    clearTimeout(overrun);
    turn.resolve();
  }
}

function takeIdle({ idle }: Queue): OpenShell | undefined {
  const open = idle
    .values()
    .find(({ shell, openedMs }) => !shell.hasEnded() && performance.now() - openedMs < FRESH_MS);
  clearTimeout(open?.closing);
  if (open) idle.delete(open);
  return open;
}
