import { PatchNight, testPatching } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { redis } from "./database.ts";

const database = redis(readVariant());
testPatching(new PatchNight(database, database.units));
