/** What the parsers for RabbitMQ yield. */
import { z } from "zod";
import { texts } from "../../results/result.ts";

const nodeFolder = z.object({
  name: z.string(),
  /** When a node last booted from it, in seconds by its host's clock. */
  booted: z.number(),
  forced: z.boolean(),
  /** The random ids of its Raft stores, Khepri's among them. A new installation has other ones. */
  stores: texts,
});

export const formats = {
  "rabbitmq-folders": z.object({ nodes: z.array(nodeFolder) }),
  /** RabbitMQ's own keys, and these. */
  "rabbitmq-status": z.looseObject({
    /** False if the Erlang VM answers but RabbitMQ is stopped in it. All lists are empty then. */
    appRunning: z.boolean(),
    /** Disk and RAM nodes, running or not. */
    members: texts,
    running_nodes: texts,
    khepri: z.boolean(),
    alarms: z.unknown(),
    listeners: z.unknown(),
    maintenance_status: z.unknown(),
    partitions: z.unknown(),
  }),
};
