/**
 * The inspections of MongoDB. A script stands in for mongod, and prints its file as --outputConfig does.
 * Set MUSTER_MONGOD to run the same cases with a real mongod 8.3.
 * @module-tag long
 */
import { closeSync, cpSync, mkdirSync, openSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const STAND_IN = `#!/bin/sh
[ "$1" != --version ] || exec echo db version v8.3.7
printf '%s\\n' '{"s":"I"}' 'outputConfig: true'
cat "$3"
`;
const KEY = "aaaabbbbccccdddd";
const WITH_KEY = "security: { keyFile: key }";

function configure(settings: string, files: Record<string, string> = {}) {
  const folder = createTemporaryFolder();
  mkdirSync(join(folder, "data"));
  const all = {
    mongod: STAND_IN,
    conf: `storage: { dbPath: data }\n${settings}\n`,
    variables: '  OPTIONS="-f \\\n conf"\n',
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text, { mode: 0o700 });
  const unit = describeUnit([process.env.MUSTER_MONGOD ?? join(folder, "mongod"), "$OPTIONS"], {
    WorkingDirectory: folder,
    EnvironmentFiles: [[join(folder, "variables"), false]],
  });
  return { folder, read: (name: string, inputs = {}) => inspect(`mongodb/${name}`, unit, inputs) };
}

test.each<[string, string, Record<string, string>]>([
  ["", WITH_KEY, { key: "aaaa\nbbbb\n" }],
  ["", WITH_KEY, { key: `# two keys\n- ${KEY}\n- 0123456\n` }],
  ["", 'net: { bindIp: "localhost, fd00::9,/tmp/a.sock" }', {}],
  ["shorter than 6", WITH_KEY, { key: "" }],
  ["not Base64", WITH_KEY, { key: "my-secret" }],
  ["key file is missing", WITH_KEY, {}],
  ["needs security.keyFile", "security: { authorization: enabled }\nreplication: { replSetName: a }", {}],
  ["192.0.2.1, which this host does not have", 'net: { bindIp: "localhost,192.0.2.1" }', {}],
  ["directoryPerDB is false", "", { "data/storage.bson": "\x08directoryPerDB\x00\x01" }],
])("the fault %j with %j", async (says, settings, files) => {
  expect(await configure(settings, files).read("validate")).toMatchObject({
    ok: says === "",
    says: expect.stringContaining(says),
  });
});

test("the set and each path of the next start are read, and no password", async () => {
  const { folder, read } = configure(`replication: { replSetName: 007 }
processManagement: { pidFilePath: /srv/pid }
net:
  unixDomainSocket: { pathPrefix: /run/made-by-the-unit }
  ssl: { mode: requireSSL, PEMKeyFile: /a.pem, CAFile: /ca.pem, PEMKeyPassword: private }`);
  expect(await read("settings")).toEqual({
    ...{ replicaSet: "007", data: `${folder}/data`, logs: "", runtime: "/srv/pid" },
    ...{ reads: expect.stringContaining("/ca.pem"), certificates: "/a.pem" },
    ...{ dbPath: `${folder}/data`, port: "27017" },
  });
});

test.each([
  ["bindIpAll: true", "127.0.0.2:27017", { ok: true }],
  ["bindIp: 127.0.0.1", "localhost:27017", { ok: true }],
  ["port: 27017", "127.0.0.2:27017", { says: "it is listed as 127.0.0.2:27017, but net.bindIp is localhost" }],
  ["port: 27018", "localhost:27017", { says: "it is listed as localhost:27017, but net.port is 27018" }],
  ["port: 27017", "localhost:30000", { unread: expect.stringContaining("NAT") }],
  ["bindIpAll: true", "192.0.2.1:27017", { unread: expect.stringContaining("does not have") }],
])("%s for the member %s", async (net, me, address) => {
  expect(await configure(`net: { ${net} }`).read("rejoin", { me, port: "27017" })).toMatchObject({ address });
});

test("a copy of the data does not pass for the data in use", async () => {
  const [used, copy] = [configure("", { "data/mongod.lock": "7" }), configure("")];
  cpSync(join(used.folder, "data"), join(copy.folder, "data"), { recursive: true });
  const open = openSync(join(used.folder, "data/mongod.lock"), "r");
  onTestFinished(() => closeSync(open));
  const pids = String(process.pid);
  const program = { accepted: ["8.0", "8.2", "8.3"] };
  expect(await used.read("rejoin", { pids })).toMatchObject({ data: { ok: true }, program });
  expect(await copy.read("rejoin", { pids })).toMatchObject({ data: { ok: false } });
});

test("only short, salted fingerprints of long keys leave the host", async () => {
  const readLogins = async (key: string, startedSeconds = 2 ** 32, setName = "rs0") => {
    const { folder, read } = configure(WITH_KEY, { key, "data/mongod.lock": "7" });
    utimesSync(join(folder, "data/mongod.lock"), startedSeconds, startedSeconds);
    return ((await read("rejoin", { setName })) as { logins: { accepted: string[] } }).logins;
  };
  const one = await readLogins(KEY.replace("b", "\r\nb"));
  expect(one).toEqual({ accepted: [expect.stringMatching(/^\w{4}$/)], isNewer: false });
  expect(await readLogins(`- ${KEY}\n- ${KEY}e`, 1)).toEqual({
    accepted: [one.accepted[0], expect.not.stringMatching(String(one.accepted))],
    isNewer: true,
  });
  expect((await readLogins(KEY, 1, "rs1")).accepted).not.toEqual(one.accepted);
  expect(await readLogins(KEY, 1, "")).toEqual({ unread: expect.stringContaining("name of the set") });
  expect(await readLogins(`- ${KEY}\n`.repeat(3))).toEqual({ unread: expect.stringContaining("more than 2") });
  expect(await readLogins("secret")).toEqual({ unread: expect.stringContaining("not compared") });
});
