import { testStaleFile } from "../three-nodes/stale-file.ts";
import { etcd } from "./database.ts";

testStaleFile(etcd);
