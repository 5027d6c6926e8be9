import { PatchNight, testPatching } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { rabbitmq } from "./database.ts";

testPatching(new PatchNight(rabbitmq(readVariant())));
