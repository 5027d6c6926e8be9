import { APT } from "../mirror/managers.ts";
import { testDownloads } from "./downloads.ts";

testDownloads(APT);
