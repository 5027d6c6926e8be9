/** What the parsers for SingleStore's tools yield. */
import { z } from "zod";
import { rawRows } from "../../results/result.ts";
import { DATABASE_STATES } from "./parsers/words.ts";

const listedNode = z.object({
  /** Its MemSQL ID as printed: 40 hexadecimal digits; tables show the first 10. */
  id: z.string(),
  /** "unknown" for any other word. A stopped node may show no role, because the tool learns it by connecting. */
  role: z.enum(["master", "aggregator", "leaf", "unknown"]),
  /** Null if the list has none: memsqlctl lists only this host. */
  host: z.string().nullable(),
  port: z.number().nullable(),
  process: z.enum(["running", "stopped", "unknown"]),
  /** Null if missing. */
  connectable: z.boolean().nullable(),
  recovery: z.enum(["online", "recovering", "recovery_failed", "unknown"]),
});

const nodeNumber = z.object({
  /** Its MemSQL ID as printed. */
  id: z.string(),
  port: z.number().nullable(),
  /** Digits; null if missing, as for a node that has never joined. */
  number: z.string().nullable(),
});

const listedDatabase = z.object({
  name: z.string(),
  /** Slaves are replicas, whether sync or async. "unknown" for any other word; null if the cell is empty or NULL, or the column is missing. */
  role: z.enum(["master", "replica", "reference", "orphan", "unknown"]).nullable(),
  /** "unknown" if missing or not one of the vendor's states. */
  state: z.enum([...DATABASE_STATES, "replication-paused", "unknown"]),
});

export const formats = {
  "memsql-nodes": z.object({ nodes: z.array(listedNode) }),
  /** Also the rows whose `id` is empty, as that of a node without its data folder is. */
  "memsql-all-nodes": z.object({ nodes: z.array(listedNode) }),
  "memsql-numbers": z.object({ numbers: z.array(nodeNumber) }),
  "memsql-databases": z.object({ databases: z.array(listedDatabase) }),
  /** Column names are in lower case. */
  "memsql-rows": z.object({ rows: rawRows }),
};
