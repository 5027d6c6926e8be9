import { testPackageUpgrade, testUpgradeRecipe } from "../three-nodes/package-upgrade.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
testPackageUpgrade(database, "etcd-server");
testUpgradeRecipe(database, "etcd-server");
