import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { testProcedures } from "../three-nodes/procedures.ts";
import { redis } from "./database.ts";

testProcedures(redis);
testAgentMemory(redis);
