/** The parsers for the replies of Redis and Sentinel, and for a server's files. */

import type { ParsersOf } from "../../../parsers/parser.ts";
import type { formats } from "../results.ts";
import { readDisk } from "./disk.ts";
import { readSentinel, readServer } from "./replies.ts";

export const readers: ParsersOf<typeof formats> = {
  "redis-disk": readDisk,
  "redis-sentinel": readSentinel,
  "redis-server": readServer,
};
