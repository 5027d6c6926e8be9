/** The parsers for the replies of Redis and Sentinel, and for a server's files. */
import type { Parser } from "../../../parsers/parser.ts";
import { readDisk } from "./disk.ts";
import { readSentinel, readServer } from "./replies.ts";

export const readers: Readonly<Record<string, Parser>> = {
  "redis-disk": readDisk,
  "redis-sentinel": readSentinel,
  "redis-server": readServer,
};
