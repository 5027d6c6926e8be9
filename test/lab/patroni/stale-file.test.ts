import { testStaleFile } from "../three-nodes/stale-file.ts";
import { patroni } from "./database.ts";

testStaleFile(patroni);
