import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { testProcedures } from "../three-nodes/procedures.ts";
import { mysql } from "./database.ts";

testProcedures(mysql);
testAgentMemory(mysql);
