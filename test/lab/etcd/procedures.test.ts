import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { testProcedures } from "../three-nodes/procedures.ts";
import { etcd } from "./database.ts";

testProcedures(etcd);
testAgentMemory(etcd);
