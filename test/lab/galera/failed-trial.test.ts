import { testFailedTrial } from "../three-nodes/failed-trial.ts";
import { readVariant } from "../variant.ts";
import { galera } from "./database.ts";

const database = galera(readVariant());

testFailedTrial(database);
