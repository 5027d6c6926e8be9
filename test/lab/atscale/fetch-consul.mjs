// Unpacks Consul below the given folder and prints the program's path. Debian 11 is the last release that packages it.
import { ensureServerFrom } from "../../../systemd/build/debian-server.mjs";

const CONSUL = { name: "consul", from: "consul", inside: "usr/bin", named: "MUSTER_CONSUL" };

console.log(process.env[CONSUL.named] || (await ensureServerFrom(process.argv[2], CONSUL, "bullseye", () => false)));
