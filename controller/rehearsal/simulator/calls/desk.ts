/**
 * Receives the requests of the product's scripts and sends the replies. scripts.ts has the other side.
 */

import {
  chmodSync,
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { tryOr } from "../../../../shared/errors.ts";
import { isAlive } from "../../../../shared/proc-stat.ts";
import { files } from "../files.ts";
import { makePipes } from "../install.ts";
import type { Request } from "../model.ts";
import { encodeFrame, FIELD_END, type Frame, RECORD_END } from "./scripts.ts";

export interface Desk {
  /** Sends one frame to a caller; the exit frame ends the call. Does nothing if the call is not open. */
  reply(call: string, frame: Frame): void;
  /** Closes a call whose caller is gone. */
  hangUp(call: string): void;
  /** Rejects every waiting caller (they exit with 70) and accepts no more. */
  close(): void;
}

export async function openDesk(
  dir: string,
  wallMs: () => number,
  onRequest: (request: Request) => void,
): Promise<Desk> {
  const slots = openSlots(join(dir, files.slots), wallMs);
  const calls = new Map<string, number>();
  const hangUp = (call: string) => {
    const descriptor = calls.get(call);
    calls.delete(call);
    if (descriptor !== undefined) closeSync(descriptor);
  };

  rmSync(join(dir, files.requests), { force: true });
  await makePipes([join(dir, files.requests)]);
  const inbox = readRecords(join(dir, files.requests), (record) => {
    const [id = "", node = "", command = "", pid = "", ...argv] = record.split(FIELD_END);
    const slot = slots.take(id);
    if (!slot) return;
    calls.set(id, slot.descriptor);
    void slots.fill();
    onRequest({ id, node, command, argv, pid: Number(pid), uid: slot.uid });
  });
  await slots.fill();

  return {
    reply: (call, frame) => {
      const descriptor = calls.get(call);
      if (descriptor === undefined) return;
      // Frames are short and few, and a pipe holds 64 KB: this blocks only if a caller was stopped in the middle of a long reply.
      writeSync(descriptor, encodeFrame(frame));
      if (frame.kind === "exit") hangUp(call);
    },
    hangUp,
    close: () => {
      inbox.destroy();
      slots.close();
      for (const call of [...calls.keys()]) hangUp(call);
    },
  };
}

/** Reads a named pipe forever. Writers may come and go, because this process holds a write end itself. */
function readRecords(path: string, onRecord: (record: string) => void): Socket {
  const descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const socket = new Socket({ fd: descriptor, readable: true, writable: false });
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (text: string) => {
    const records = `${rest}${text}`.split(RECORD_END);
    rest = records.pop() ?? "";
    for (const record of records) onRecord(record);
  });
  return socket;
}

// The prepared reply pipes for callers. The world holds the write end of each, so that its death ends every caller's wait.

export interface Slots {
  /** Creates new ones if many were taken. */
  fill(): Promise<void>;
  /** Returns a claimed pipe's descriptor and the claimant's user id, and removes its name; null if the pipe is unknown. */
  take(name: string): { readonly descriptor: number; readonly uid: number } | null;
  close(): void;
}

/** Number of prepared pipes; more are created when half of them are used. Each costs one file descriptor. */
const READY_PIPES = 24;
/** A claim this old without a request belongs to a killed script if its process is gone. */
const STALE_CLAIM_MS = 10_000;

export function openSlots(directory: string, wallMs: () => number): Slots {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  chmodSync(directory, 0o777);
  const held = new Map<string, number>();
  let made = 0;
  let state: "idle" | "filling" | "closed" = "idle";

  const drop = (name: string) => {
    const descriptor = held.get(name);
    held.delete(name);
    // Remove the pipe's name before the claim's: a script that claims the name again then finds no pipe.
    rmSync(join(directory, name), { force: true });
    rmSync(join(directory, `${name}.taken`), { force: true });
    return descriptor;
  };

  return {
    fill: async () => {
      if (state !== "idle" || held.size > READY_PIPES / 2) return;
      state = "filling";
      for (const name of staleClaims(directory, wallMs())) {
        const descriptor = drop(name);
        if (descriptor !== undefined) closeSync(descriptor);
      }
      const names: string[] = [];
      while (names.length + held.size < READY_PIPES) {
        made += 1;
        names.push(`${String(made).padStart(8, "0")}.slot`);
      }
      await makePipes(names.map((name) => join(directory, `${name}.new`)));
      if (isClosed(state)) return;
      for (const name of names) {
        // Open it before naming it: a script must never find a pipe that nobody holds.
        held.set(name, openSync(join(directory, `${name}.new`), "r+"));
        renameSync(join(directory, `${name}.new`), join(directory, name));
      }
      state = "idle";
    },
    take: (name) => {
      if (!held.has(name)) return null;
      const uid = statSync(join(directory, `${name}.taken`), { throwIfNoEntry: false })?.uid ?? -1;
      const descriptor = drop(name);
      return descriptor === undefined ? null : { descriptor, uid };
    },
    close: () => {
      state = "closed";
      for (const descriptor of held.values()) closeSync(descriptor);
      held.clear();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** A function, because the compiler does not see that an await lets the state change. */
const isClosed = (state: string) => state === "closed";

function staleClaims(directory: string, nowMs: number): string[] {
  return readdirSync(directory)
    .filter((entry) => entry.endsWith(".taken"))
    .filter((entry) => isStale(join(directory, entry), nowMs))
    .map((entry) => entry.slice(0, -".taken".length));
}

/** With a limit by age alone, a caller on a stalled machine would lose its pipe and end without a reply. */
function isStale(claim: string, nowMs: number): boolean {
  const found = statSync(claim, { throwIfNoEntry: false });
  return found !== undefined && nowMs - found.mtimeMs > STALE_CLAIM_MS && !isAlive(claimantOf(claim));
}

/** The process id that the script wrote; 0 if it died before that. */
function claimantOf(claim: string): number {
  return tryOr(() => Number.parseInt(readFileSync(claim, "utf8"), 10) || 0, 0);
}
