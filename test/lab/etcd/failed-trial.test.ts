import { testFailedTrial } from "../three-nodes/failed-trial.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());

testFailedTrial(database);
