import { testOlderAgents } from "../three-nodes/releases.ts";
import { etcd } from "./database.ts";

testOlderAgents(etcd, "9ecb3e5");
testOlderAgents(etcd, "d380e60");
