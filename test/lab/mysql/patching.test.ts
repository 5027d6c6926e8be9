import { PatchNight, testPatching } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { mysql } from "./database.ts";

testPatching(new PatchNight(mysql(readVariant())));
