import { testPatchNights } from "../stand-in/patch-nights.ts";
import { CLUSTER } from "./model.ts";

testPatchNights(CLUSTER, "memsql", [["ss-leaf1", "ss-leaf2"], ["ss-agg1"], ["ss-master"]]);
