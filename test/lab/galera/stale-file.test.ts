import { testStaleFile } from "../three-nodes/stale-file.ts";
import { galera } from "./database.ts";

testStaleFile(galera);
