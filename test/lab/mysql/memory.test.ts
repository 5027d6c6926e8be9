import { testAgentMemory } from "../three-nodes/agent-memory.ts";
import { mysql } from "./database.ts";

testAgentMemory(mysql);
