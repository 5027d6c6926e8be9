import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { testProcedures } from "../three-nodes/procedures.ts";
import { patroni } from "./database.ts";

testProcedures(patroni);
testAgentMemory(patroni);
