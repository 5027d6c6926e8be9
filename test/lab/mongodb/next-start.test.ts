/** Faults that would keep a member from starting again, and work that its stop would interrupt. */
import { afterAll, test } from "vitest";
import { expectAllChecked, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { expectRollAwaitsBackup } from "../three-nodes/running-work.ts";
import { SERVER } from "./configuration.ts";
import { findPrimary, send } from "./database.ts";
import { database, hosts, judgeEachTest, LIMIT, runShell } from "./scene.ts";

judgeEachTest();

const CONFIG = "/etc/mongod.conf";
const edit = (script: string) => ({
  cause: `cp -p ${CONFIG} /root/kept; sed -i '${script}' ${CONFIG}`,
  repair: `cp -p /root/kept ${CONFIG}`,
});
const OPEN_KEY = edit("/^security:/d; /keyFile:/d; 1i security: { keyFile: /etc/open.key }");

const DROP_IN = "/etc/systemd/system/mongod.service.d/options.conf";
/** The unit of the vendor's RPMs, with these lines in its EnvironmentFile. */
const useVariables = (lines: string, { cause, repair } = { cause: ":", repair: ":" }) => ({
  cause: `install -Dm 644 /dev/stdin ${DROP_IN} <<'END'
[Service]
Environment="OPTIONS=-f ${CONFIG}"
EnvironmentFile=-/etc/default/mongod
ExecStart=
ExecStart=${SERVER[0]} $OPTIONS
END
printf '%s\\n' '${lines}' >/etc/default/mongod; systemctl daemon-reload; ${cause}`,
  // The unit stays, so that it must also pass with a healthy configuration.
  repair: `rm /etc/default/mongod; ${repair}`,
});

afterAll(() => runShell("mongo-2", `rm -f ${DROP_IN}; systemctl daemon-reload`));

test("a healthy set passes every check", LIMIT, () => expectAllChecked(hosts, database));

test.for([
  { says: "Unrecognized option: net.bindIpAl", ...useVariables("", edit("s/bindIpAll/bindIpAl/")) },
  { says: "but net.bindIp is localhost", ...useVariables(`  OPTIONS="--config=${CONFIG} --bind_ip=localhost"`) },
  { says: "but net.port is 27018", ...useVariables(`OPTIONS="--config=${CONFIG} \\\n  --port=27018"`) },
  { says: "storage.dbPath is /var/tmp, which does not contain", ...edit("s,/var/lib/mongodb,/var/tmp,") },
  {
    says: "could not log in to mongo-1, mongo-3",
    cause: `echo anotherkeyofthelab | install -m 400 -o mongodb /dev/stdin /etc/open.key; ${OPEN_KEY.cause}`,
    repair: `${OPEN_KEY.repair}; rm /etc/open.key`,
  },
  {
    says: "permissions on /etc/open.key are too open: 644",
    cause: `echo ofthelab | install -m 644 -o mongodb /dev/stdin /etc/open.key; ${OPEN_KEY.cause}`,
    repair: `${OPEN_KEY.repair}; rm /etc/open.key`,
  },
  { says: "out of reach for mongodb: /srv/gone/mongod.log", ...edit("s,/var/log/mongodb,/srv/gone,") },
  { says: "replSetName other instead of replSetName docs", ...edit("s/replSetName: docs/replSetName: other/") },
])("nothing is stopped: $says", LIMIT, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host: "mongo-2", verbs: ["roll"], ...fault }),
);

test("the roll waits for fsyncLock", LIMIT, async () => {
  const [host = ""] = (await findPrimary(hosts)).others;
  await send(hosts, host, { fsync: 1, lock: true });
  const end = () => send(hosts, host, { fsyncUnlock: 1 });
  await expectRollAwaitsBackup(hosts, database, { host, says: "is locked with fsyncLock", end });
});
