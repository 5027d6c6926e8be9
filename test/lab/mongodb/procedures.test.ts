import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { testProcedures } from "../three-nodes/procedures.ts";
import { mongodb } from "./database.ts";

testProcedures(mongodb);
testAgentMemory(mongodb);
