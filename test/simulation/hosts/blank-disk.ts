/**
 * A host's disk after an agent's first start, created once.
 */
import { Fence } from "../../../agent/commands/fence.ts";
import { Ledger } from "../../../agent/commands/ledger/ledger.ts";
import { type SimDisk, simDisk } from "./disk.ts";

/** Fewer than on a real host, so that space runs out in a storm, and an agent's start needs fewer calls. */
export const ROOM = 6;

export const blankHostDisk: SimDisk = simDisk();
await blankHostDisk.makeFolder("/state");
await Ledger.open(blankHostDisk, "/state/ledger", ROOM);
await Fence.open(blankHostDisk, "/state");
