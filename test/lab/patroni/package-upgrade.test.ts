import { testPackageUpgrade } from "../three-nodes/package-upgrade.ts";
import { readVariant } from "../variant.ts";
import { patroni } from "./database.ts";

testPackageUpgrade(patroni(readVariant()), "patroni");
