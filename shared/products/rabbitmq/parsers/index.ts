/** The parsers for RabbitMQ's status and data folders. */

import type { ParsersOf } from "../../../parsers/parser.ts";
import type { formats } from "../results.ts";
import { readFolders } from "./folders.ts";
import { readStatus } from "./status.ts";

export const readers: ParsersOf<typeof formats> = {
  "rabbitmq-folders": readFolders,
  "rabbitmq-status": readStatus,
};
