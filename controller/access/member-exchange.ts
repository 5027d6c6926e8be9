/**
 * Exchanges the list of members with the other controllers over NATS. Each change has a subject of its own, which is created once: whoever
 * was unavailable reads all of them, and adds what only it knows.
 */
import type { Bus, BusMessage } from "../../shared/bus/bus.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { memberSubject, membersOf } from "../../shared/subjects.ts";
import { JOURNAL_STREAM } from "../journal/streams.ts";
import type { MemberList } from "./member-list.ts";
import { type Member, memberId } from "./members.ts";

export interface Exchanged<Entry extends Member<string>> {
  readonly members: MemberList<Entry>;
  /** The id in all its certificates. */
  readonly fleet: string;
}

/** Reads and adds everything now, after each reconnect, and after each change. Rejects only if the first exchange fails. */
export async function exchangeMembers<Entry extends Member<string>>(
  bus: Bus,
  { members, fleet }: Exchanged<Entry>,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const all = { members, fleet };
  const receive = ({ bytes }: BusMessage) => members.merge([decode(members, bytes)]);
  const again = () =>
    exchange(bus, all, log).catch((error: unknown) => {
      // After a reconnect, or with the next change.
      if (!(error instanceof MusterError)) log.error({ err: error }, "cannot exchange the list of members");
    });
  bus.subscribe(membersOf(fleet), receive, signal);
  bus.onReconnect(() => void again(), signal);
  await exchange(bus, all, log);
  members.onChange((changed) => void Promise.all(changed.map((member) => add(bus, all, member))).catch(again));
}

async function exchange<Entry extends Member<string>>(bus: Bus, all: Exchanged<Entry>, log: Logger): Promise<void> {
  const { members, fleet } = all;
  const stored: Entry[] = [];
  for await (const { bytes, subject } of bus.readAll(JOURNAL_STREAM, membersOf(fleet))) {
    try {
      stored.push(decode(members, bytes));
    } catch (error) {
      log.warn({ err: error, subject }, "ignored a member that cannot be read");
    }
  }
  members.merge(stored);
  const known = new Set(stored.map((member) => JSON.stringify(member)));
  for (const member of members.all.values()) if (!known.has(JSON.stringify(member))) await add(bus, all, member);
}

/** If another controller changed the same member at once, one of the two changes counts everywhere, with a version of its own. */
async function add<Entry extends Member<string>>(
  bus: Bus,
  { members, fleet }: Exchanged<Entry>,
  member: Entry,
): Promise<void> {
  const subject = memberSubject(fleet, member.kind, member.name, member.version);
  if ((await bus.create(subject, encode(member))) === "created") return;
  const stored = await bus.last(JOURNAL_STREAM, subject);
  if (!stored) return;
  const other = decode(members, stored.bytes);
  if (JSON.stringify(other) === JSON.stringify(member)) return;
  members.merge([other]);
  const counts = members.all.get(memberId(member));
  if (counts && JSON.stringify(counts) === JSON.stringify(member))
    members.merge([{ ...member, version: member.version + 1 }]);
}

const encode = (member: Member<string>) => Buffer.from(JSON.stringify(member));
const decode = <Entry extends Member<string>>({ schema }: MemberList<Entry>, bytes: Uint8Array): Entry =>
  schema.parse(JSON.parse(Buffer.from(bytes).toString("utf8")));
