import { testStaleFile } from "../three-nodes/stale-file.ts";
import { redis } from "./database.ts";

testStaleFile(redis);
