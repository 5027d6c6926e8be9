/**
 * Judges a trial without Muster: by the client's notes, by what the database holds, and by each host's own log.
 */
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { ACKNOWLEDGED } from "./cluster.ts";
import { CLIENT, type Database } from "./database.ts";

const READ_WITHIN_MS = 120_000;
const WRITES_AGAIN_WITHIN_MS = 180_000;
/** Enough that they cannot all have been under way before. */
const SOME_WRITES = 20;

export interface Verdict {
  /** How many writes the database has acknowledged since it was created. */
  readonly acknowledged: number;
  readonly missing: readonly string[];
  readonly commands: readonly string[];
  /** Commands that a host began twice. */
  readonly twice: readonly string[];
}

export async function judge(hosts: Hosts, database: Database): Promise<Verdict> {
  // Read the notes first: what was written meanwhile is then only in the database.
  const notes = await acknowledged(hosts);
  const held = await until("the database can be read", READ_WITHIN_MS, () => database.held(hosts).catch(() => null));
  const commands = await listCommands(hosts, database.nodes);
  return {
    commands,
    acknowledged: notes.length,
    missing: notes.filter((number) => !held.has(number)),
    twice: commands.filter((id, index) => commands.indexOf(id) !== index).map((id) => `${id} ran twice`),
  };
}

async function acknowledged(hosts: Hosts): Promise<string[]> {
  const notes = await hosts.run(CLIENT, ["cat", ACKNOWLEDGED]);
  return notes.split("\n").map((line) => line.split(" ")[1] ?? "");
}

/** systemd's id of the message "Starting UNIT", whose wording differs between versions. */
const UNIT_STARTING = "MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5";

/** `HOST: ID` for each start of a command. Each is a unit of systemd that has the command's id for a name. */
export async function listCommands(hosts: Hosts, nodes: readonly string[]): Promise<string[]> {
  const listOn = async (host: string) => {
    const log = await hosts.run(host, ["journalctl", "--output=cat", "--output-fields=UNIT", UNIT_STARTING], LONG);
    return [...log.matchAll(/^muster-(\S+:\S+)\.service$/gm)].map(([, id]) => `${host}: ${id}`);
  };
  return (await Promise.all(nodes.map(listOn))).flat();
}

const LONG = { deadlineMs: READ_WITHIN_MS };

/** Rejects if the database takes no writes. */
export async function untilItWrites(hosts: Hosts): Promise<void> {
  const before = (await acknowledged(hosts)).length;
  await until("the client's writes are acknowledged", WRITES_AGAIN_WITHIN_MS, async () => {
    return (await acknowledged(hosts)).length >= before + SOME_WRITES;
  });
}
