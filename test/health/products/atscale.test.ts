/** @module-tag long */
import { testFaults } from "../fault-table.ts";

testFaults("atscale");
