import { DNF } from "../mirror/managers.ts";
import { testDownloads } from "./downloads.ts";

testDownloads(DNF);
