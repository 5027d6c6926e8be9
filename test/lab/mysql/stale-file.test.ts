import { testStaleFile } from "../three-nodes/stale-file.ts";
import { mysql } from "./database.ts";

testStaleFile(mysql);
