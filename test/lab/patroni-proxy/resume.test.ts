/** A roll with a task is aborted and resumed, while a client writes through the proxies. */
import { test } from "vitest";
import { abortAndResume, MOMENTS, type Moment } from "../abort-and-resume.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { judgeEachTest } from "../three-nodes/proxied.ts";
import { sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { patroniBehindProxies } from "./database.ts";

const database = patroniBehindProxies(readVariant());
const hosts = sharedCluster(database);
judgeEachTest(hosts, database);

test.for(Object.keys(MOMENTS) as Moment[])("one resume finishes a roll that was aborted during %s", LIMIT, (moment) =>
  abortAndResume({ hosts, admin: ADMIN, cluster: database.cluster, nodes: database.nodes }, "roll", moment),
);
