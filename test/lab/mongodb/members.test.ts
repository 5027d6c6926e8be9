/** Members that are not all alike, and logins. */
import { expect, onTestFinished, test } from "vitest";
import { TLS } from "../certificates.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { findPrimary, HELLO, LONG, runSystemctl, send, writeClusterFile } from "./database.ts";
import { database, hosts, judgeEachTest, LIMIT, listRefusals, run, runShell, wipeDisk } from "./scene.ts";

judgeEachTest();

const THIRD = "mongo-3";
const sendToPrimary = async <Reply>(command: object, pattern = "") =>
  send<Reply>(hosts, (await findPrimary(hosts)).primary, command, pattern);
const setDefaultConcern = (w: string | number) => sendToPrimary({ setDefaultRWConcern: 1, defaultWriteConcern: { w } });

/** Each member by what differs from the defaults. */
async function reconfigure(...changes: object[]): Promise<void> {
  if ((await findPrimary(hosts)).primary === THIRD) await send(hosts, THIRD, { replSetStepDown: 20 });
  const { config } = await sendToPrimary<{ config: { version: number } }>({ replSetGetConfig: 1 });
  const members = changes.map((change, _id) => ({ _id, host: `mongo-${_id + 1}`, ...change }));
  const version = config.version + 10;
  await sendToPrimary({ replSetReconfig: { _id: "docs", protocolVersion: 1, version, members } }, '"ok": 1');
  for (const { host } of members) await send(hosts, host, HELLO, `"setVersion": (${version}|${version + 1}),`);
}

async function declareThird(role: string): Promise<void> {
  await muster(hosts, "abort docs");
  await hosts.write(ADMIN, "/root/docs.yaml", writeClusterFile(role));
  await run("apply -f docs.yaml");
}

async function replaceThird(change: object): Promise<void> {
  await reconfigure({}, {});
  await runSystemctl(hosts, "stop", [THIRD]);
  await wipeDisk(THIRD);
  await runSystemctl(hosts, "start", [THIRD]);
  await reconfigure({}, {}, change);
  await database.revive(hosts);
}

function undoAfterTest(undo: () => Promise<void>): void {
  onTestFinished(async () => {
    await declareThird("member");
    await database.revive(hosts);
    await undo();
  }, LIMIT.timeout);
}

test(
  "beside a hidden, delayed member, the one with the highest priority leads after each procedure",
  LIMIT,
  async () => {
    undoAfterTest(() => reconfigure({}, {}, {}));
    await setDefaultConcern("majority");
    await reconfigure({}, { priority: 2 }, { priority: 0, hidden: true, secondaryDelaySecs: 60 });
    await send(hosts, "mongo-2", HELLO, '"isWritablePrimary": true');
    await run("restart docs --yes");
    expect((await findPrimary(hosts)).primary).toBe("mongo-2");
    expect(await listRefusals("roll docs")).toEqual(["majority-writes"]);
    await run("roll docs --override majority-writes --yes");
    expect((await findPrimary(hosts)).primary).toBe("mongo-2");
  },
);

test("a non-voting member does not count towards the majority", LIMIT, async () => {
  undoAfterTest(() => reconfigure({}, {}, {}));
  await reconfigure({}, {}, { priority: 0, votes: 0 });
  expect(await listRefusals("roll docs")).toContain("roles-differ");
  await declareThird("non-voting");
  expect(await listRefusals("roll docs")).toContain("member-floor");
  await run(`ok-to-stop ${THIRD}`);
  await run(`roll docs --nodes ${THIRD} --yes`);
  await run("restart docs --yes");
});

test("a set with an arbiter is discovered, rolled and restarted", LIMIT, async () => {
  undoAfterTest(() => replaceThird({}));
  await setDefaultConcern(1);
  await replaceThird({ arbiterOnly: true });
  expect(await listRefusals("roll docs")).toContain("roles-differ");
  expect(await run("discover mongodb --host mongo-1 --host mongo-2 --host mongo-3")).toMatch(
    /mongo-2.*\[ member \].*\n.*mongo-3.*\[ arbiter \]/,
  );
  await declareThird("arbiter");
  expect(await run("roll docs --yes")).toContain("w: majority");
  await run("restart docs --yes");
});

test("a shard is refused by name, running or stopped", LIMIT, async () => {
  const {
    others: [host = ""],
  } = await findPrimary(hosts);
  await runSystemctl(hosts, "stop", [host]);
  await runShell(
    host,
    `sed -i.plain 's/^net:/sharding: { clusterRole: shardsvr }\\nnet:\\n  port: 27017/' /etc/mongod.conf`,
  );
  try {
    expect(await run("start docs --yes", 3)).toContain("sharded cluster");
    await runSystemctl(hosts, "start", [host]);
    await send(hosts, host, HELLO, '"secondary": true');
  } finally {
    await runShell(host, "mv /etc/mongod.conf.plain /etc/mongod.conf");
  }
  const refusals = await listRefusals("stop docs");
  await runSystemctl(hosts, "restart", [host]);
  expect(refusals).toEqual(["sharded"]);
});

test.runIf(readVariant().tls)("a certificate logs in, and each refused login names its remedy", LIMIT, async () => {
  const roles = [{ role: "muster", db: "admin" }];
  await sendToPrimary({ dropAllUsersFromDatabase: 1, $db: "$external" });
  await sendToPrimary({ createUser: "CN=muster,O=clients", roles, $db: "$external", writeConcern: { w: 3 } });
  const ask = async (...flags: string[]) => {
    const words = ["muster-agent", "sql", "--protocol=op-msg", "--port=27017", "--user=muster", ...flags];
    const { stdout, stderr } = await hosts.exec(THIRD, [...words, '{"replSetGetStatus": 1}'], LONG);
    return stdout + stderr;
  };
  const tls = [`--tls-ca=${TLS.ca}`, `--tls-cert=${TLS.clientCert}`, `--tls-key=${TLS.clientKey}`];
  expect(await ask(...tls, "--database=$external")).toContain('"set":"docs"');
  expect(await ask()).toContain("tlsCa");
  expect(await ask(`--tls-ca=${TLS.ca}`)).toContain("tlsCert");
  expect(await ask(...tls, "--tls-server-name=other")).toContain("tlsServerName");
  expect(await ask(...tls)).toContain("passwordFile");
  expect(await ask(...tls, "--password-file=/etc/mongod.key")).toContain("the password is not sent");
  expect(await ask(...tls, "--password-file=/etc/mongod.key", "--served-by=mongodb")).toContain(
    "Authentication failed",
  );
});
