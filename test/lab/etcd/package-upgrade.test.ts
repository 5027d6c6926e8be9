import { testPackageUpgrade } from "../three-nodes/package-upgrade.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

testPackageUpgrade(etcd(readVariant()), "etcd-server");
