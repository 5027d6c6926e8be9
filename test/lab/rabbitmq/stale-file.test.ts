import { testStaleFile } from "../three-nodes/stale-file.ts";
import { rabbitmq } from "./database.ts";

testStaleFile(rabbitmq);
