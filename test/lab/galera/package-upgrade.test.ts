import { testPackageUpgrade } from "../three-nodes/package-upgrade.ts";
import { readVariant } from "../variant.ts";
import { galera } from "./database.ts";

testPackageUpgrade(galera(readVariant()), "mariadb-server");
