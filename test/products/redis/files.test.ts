/** The inspections and scripts that read and write a node's files, on snapshots of real servers. */
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { expandFields, resolveTemplate } from "../../../shared/definition/template.ts";
import { convertFlags, splitWords } from "../../../shared/products/redis/parsers/directives.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const { actions } = loadBundled("redis");
const readSnapshot = (name: string) => readFileSync(new URL(`../../fixtures/redis/${name}.rdb`, import.meta.url));

let folder = "";
beforeEach(() => {
  folder = createTemporaryFolder();
});

function write(name: string, content: string | Buffer): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), content, { mode: 0o600 });
}

function run(command?: { run: string[]; env?: Record<string, string> | undefined } | null, values = {}) {
  const files = { config: join(folder, "redis.conf"), sentinelConfig: join(folder, "sentinel.conf") };
  const fill = (text: string) => resolveTemplate(text, { ...files, masterName: "shop", serverPort: "6379", ...values });
  const [program = "", ...words] = command?.run.map(fill) ?? [];
  const env = { PATH: "/usr/bin:/bin", ...expandFields(command?.env, fill) };
  const { status, stdout, stderr } = spawnSync(program, words, { env, encoding: "utf8" });
  return { exit: status ?? 1, stdout, stderr };
}

function probe(name: string, flags: string[] = [], inputs = {}): Promise<object> {
  const config = join(folder, "redis.conf");
  return inspect(`redis/${name}`, describeUnit(["/usr/bin/redis-server", config, ...flags]), { config, ...inputs });
}
const expectDisk = async (value: object) => expect(await probe("disk")).toMatchObject(value);

test.each([
  ["redis-7.0", 257],
  ["valkey-9.1", 271],
])("%s: the offset and emptiness of a copy are read, and no key or password", async (name, offset) => {
  write("redis.conf", `dir ${folder}\nrequirepass private\n`);
  await expectDisk({ empty: true });
  write("dump.rdb", readSnapshot(`${name}-empty`));
  await expectDisk({ empty: true, offset: null });
  write("dump.rdb", readSnapshot(name));
  await expectDisk({ empty: false, offset, damage: "" });
  expect(JSON.stringify(await probe("disk"))).not.toMatch(/private|70 72 69 76/);

  write("redis.conf", `dir ${folder}\nappendonly yes`);
  await expectDisk({ empty: true, ignoresSnapshot: true });
  write("appendonlydir/appendonly.aof.manifest", "file base seq 1 type b\nfile incr seq 1 type i\n");
  write("appendonlydir/base", readSnapshot(`${name}-empty`));
  await expect(probe("disk")).rejects.toThrow("incr, which is missing");
  write("appendonlydir/incr", "");
  await expectDisk({ empty: true });
  write("appendonlydir/incr", "*1\r\n");
  await expectDisk({ empty: false });
});

test("logs end alike if their last command is the same, which is not printed", async () => {
  write("redis.conf", `dir ${folder}\nappendonly yes\nappendfsync Always`);
  write("appendonlydir/appendonly.aof.manifest", "file one seq 1 type i\nfile two seq 2 type i\n");
  write("appendonlydir/two", "");
  const readEnding = async (...keys: string[]) => {
    write("appendonlydir/one", keys.map((key) => `*2\r\n$3\r\nDEL\r\n$${key.length}\r\n${key}\r\n`).join(""));
    return ((await probe("disk")) as { ending: string | null }).ending;
  };
  expect(await readEnding()).toBeNull();
  expect(await readEnding("a", "private")).toBe(await readEnding("private"));
  expect(await readEnding("private", "a")).not.toBe(await readEnding("private"));
  expect(JSON.stringify(await probe("disk"))).not.toContain("private");
  await expectDisk({ syncsAlways: true, ending: expect.stringMatching(/^\d+$/) });
});

test("the configuration is read as the server reads it: includes, quotes, any case, CRLF, and the last line wins", async () => {
  write(
    "redis.conf",
    `dir /nowhere\r\n# replicaof a 1\r\ninclude ${folder}/conf.d/*.conf\r\n\tSlaveOf  10.0.0.2 6379 `,
  );
  write("conf.d/a.conf", `replicaof b 1\nDIR "${folder}/my data"\ndbfilename 'a.rdb'`);
  write("my data/a.rdb", "damaged");
  await expectDisk({
    master: "10.0.0.2",
    includedReplicaof: join(folder, "conf.d/a.conf"),
    path: expect.stringContaining("my data/a.rdb"),
    empty: false,
    offset: null,
    damage: expect.stringContaining("is an incomplete snapshot"),
  });
  write("redis.conf", `include ${folder}/redis.conf\n`);
  await expect(probe("disk")).rejects.toThrow("redis.conf cannot be read");
});

test("set-master makes a node's files name the master, once, and leaves other masters alone", async () => {
  const describe = (master: string, replica: string, epoch: number) => `sentinel monitor other 10.0.0.1 6380 2
sentinel monitor shop ${master} 6379 2
sentinel auth-pass shop "two  spaces"
sentinel config-epoch shop ${epoch}
sentinel known-replica shop ${replica} 6379
sentinel current-epoch 7
`;
  const setMaster = (master: string) =>
    run(actions["set-master"], { master, ownAddress: "10.0.0.1", roles: "server,sentinel" });
  write("redis.conf", "port 6379");
  write("sentinel.conf", describe("10.0.0.1", "10.0.0.2", 3));
  expect(setMaster("10.0.0.2").exit).toBe(0);
  expect(setMaster("10.0.0.2")).toEqual({ exit: 0, stdout: "", stderr: "" });
  expect(readFileSync(join(folder, "sentinel.conf"), "utf8")).toBe(describe("10.0.0.2", "10.0.0.1", 8));
  expect(statSync(join(folder, "sentinel.conf")).mode & 0o777).toBe(0o600);
  await expectDisk({ master: "10.0.0.2" });
  setMaster("10.0.0.1");
  expect(readFileSync(join(folder, "redis.conf"), "utf8")).toBe("port 6379\n");
});

test("no action holds text that systemd would replace", () => {
  expect(Object.values(actions).flatMap(({ run }) => run.filter((word) => /\$[{$]/.test(word)))).toEqual([]);
});

test.each([
  ["requirepass private", { demandsLogin: "yes", logsIn: "no" }],
  ['requirepass private\nMasterAuth "private"', { demandsLogin: "yes", logsIn: "yes" }],
  ['masterauth private\nmasterauth ""', { demandsLogin: "no", logsIn: "no" }],
  ["include more/*.conf", { demandsLogin: "yes", logsIn: "yes" }],
  ["requirepass private\nuser default on nopass ~* +@all", { demandsLogin: "no" }],
  ["aclfile users.acl", { demandsLogin: "yes" }],
  ["tls-cert-file unused.pem", { certificates: [] }],
  ["port 0\ntls-port 6379\ntls-cert-file own.pem", { certificates: ["own.pem"] }],
  ["dir /srv\nunixsocket /run/a.sock\nlogfile /run/removed/a.log", { writes: ["/srv", "/run"] }],
])("the next start is judged by what it loads, and no password is published: %j", async (text, expected) => {
  write("more/logins.conf", "requirepass private\nprimaryauth private\n");
  write("users.acl", "user default on >private ~* +@all\n");
  write("redis.conf", `dir ${folder}\n${text}\n`);
  const configured = await probe("configured");
  expect(configured).toMatchObject(expected);
  expect(JSON.stringify(configured)).not.toContain("private");
});

test.each([
  [String.raw`dir "/d\xc3\xa4ta \"a\"" ''`, ["dir", '/däta "a"', ""]],
  [String.raw`a b"c d" 'it\'s \n' #e`, ["a", "bc d", String.raw`it's \n`, "#e"]],
  ['a "b"c', null],
  ["a 'b", null],
])("the words of %s", (line, words) => expect(splitWords(line)).toEqual(words));

test("the unit's flags count as last lines, and another file than the unit's is not judged", async () => {
  expect(convertFlags(["--save", "--requirepass", "--a b", "--port 1"])).toBe('save ""\nrequirepass "--a b"\nport 1');
  write("redis.conf", "dir /a");
  expect(await probe("configured", ["--dir", "/b", "--loadmodule", "/m.so"])).toMatchObject({
    dir: "/b",
    copiedByRewrite: [`"loadmodule /m.so" from the unit's command line`],
  });
  await expect(probe("validate", [], { config: "/etc/other.conf" })).rejects.toThrow("does not load /etc/other.conf");
});

test.each([
  ["sentinel monitor shop", "10.0.0.1 6379 2"],
  ["loadmodule /opt/m.so", "key private"],
  ["user app", "on >private"],
])("an included line is named before and after a rewrite has copied it: %s", async (line, rest) => {
  write("managed.conf", `rename-command FLUSHALL ""\n${line} ${rest}\n`);
  write("redis.conf", `include ${folder}/managed.conf\n`);
  expect(await probe("configured")).toMatchObject({ copiedByRewrite: [`"${line}" from ${folder}/managed.conf:2`] });
  appendFileSync(join(folder, "redis.conf"), `${line} ${rest}\n`);
  expect(await probe("validate")).toMatchObject({
    ok: false,
    says: expect.stringContaining(
      `"${line}" is given more than once, in ${folder}/managed.conf:2 and ${folder}/redis.conf:2`,
    ),
  });
});

test("of a log of 20 GB only the end is read", { tags: ["long"] }, async () => {
  const command = "*2\r\n$3\r\nDEL\r\n$1\r\na\r\n";
  const log = join(folder, "appendonlydir/incr");
  write("redis.conf", `dir ${folder}\nappendonly yes`);
  write("appendonlydir/appendonly.aof.manifest", "file incr seq 1 type i\n");
  write("appendonlydir/incr", "");
  truncateSync(log, 20e9);
  appendFileSync(log, `${command.repeat(60_000)}*2\r\n`);
  await expectDisk({ damage: "" });
  appendFileSync(log, Buffer.alloc(96));
  await expectDisk({ damage: `${log} has zeros in place of a command in its last 100 bytes` });
  appendFileSync(log, command.repeat(1000));
  expect(await probe("log")).toMatchObject({ damage: expect.stringContaining("in its last 20100 bytes") });
});
