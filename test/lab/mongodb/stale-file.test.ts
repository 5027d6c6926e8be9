import { testStaleFile } from "../three-nodes/stale-file.ts";
import { mongodb } from "./database.ts";

testStaleFile(mongodb);
