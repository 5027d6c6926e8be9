import { PatchNight, testPatching } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { mongodb } from "./database.ts";

testPatching(new PatchNight(mongodb(readVariant())));
