import { testProcedures } from "../three-nodes/procedures.ts";
import { mysql } from "./database.ts";

testProcedures(mysql);
