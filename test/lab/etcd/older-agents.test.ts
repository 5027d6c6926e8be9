import { testOlderAgents } from "../three-nodes/releases.ts";
import { etcd } from "./database.ts";

testOlderAgents(etcd, "6867ddc");
