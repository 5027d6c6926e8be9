/** The parsers for RabbitMQ's status and data folders. */
import type { Parser } from "../../../parsers/parser.ts";
import { readFolders } from "./folders.ts";
import { readStatus } from "./status.ts";

export const readers: Readonly<Record<string, Parser>> = {
  "rabbitmq-folders": readFolders,
  "rabbitmq-status": readStatus,
};
