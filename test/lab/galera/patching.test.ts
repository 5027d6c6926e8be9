import { PatchNight, testPatching } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { galera } from "./database.ts";

testPatching(new PatchNight(galera(readVariant())));
