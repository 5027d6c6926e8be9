/**
 * The inspections of etcd, judged by a real etcd: it must start exactly where they find no fault.
 * @module-tag long
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { toVariables } from "../../../agent/systemd/variables.ts";
import { findEtcd } from "../../support/etcd/members.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

/** Unix sockets in the member's folder, so that tests share no port. */
const BASE = {
  "listen-client-urls": "unix://client:1",
  "advertise-client-urls": "unix://client:1",
  "listen-peer-urls": "unix://peer:1",
  "initial-advertise-peer-urls": "unix://peer:1",
  "initial-cluster": "default=unix://peer:1",
  "heartbeat-interval": 20,
  "election-timeout": 100,
  "snapshot-count": 1,
};

/** `change` is flags, a variable, or the last lines of a configuration file. */
function configure(change = "", folder = createTemporaryFolder()) {
  const base = Object.entries(BASE);
  const isFile = !/^(--|ETCD_)/.test(change);
  const flags = [
    ...base.map(([name, value]) => `--${name}=${value}`),
    ...(change.startsWith("--") ? change.split(" ") : []),
  ];
  if (isFile) writeFileSync(join(folder, "etcd.yml"), `${base.map((pair) => pair.join(": ")).join("\n")}\n${change}\n`);
  const args = isFile ? ["--config-file", "etcd.yml"] : flags;
  const Environment = [`ETCD_UNSUPPORTED_ARCH=${process.arch}`, ...(change.startsWith("ETCD_") ? [change] : [])];
  const unit = describeUnit([findEtcd(), ...args], { WorkingDirectory: folder, Environment });
  return {
    folder,
    read: (name: string, inputs = {}) => inspect(`etcd/${name}`, unit, inputs),
    async start(awaited = "ready to serve client requests") {
      // A killed etcd leaves this socket behind, and does not replace it.
      rmSync(join(folder, "client:1"), { force: true });
      const server = spawn(findEtcd(), args, { cwd: folder, env: toVariables(Environment) });
      const ended = once(server, "close").then(() => false);
      const stop = async () => void (server.kill("SIGKILL") && (await ended));
      onTestFinished(stop);
      const ready = new Promise((resolve) =>
        server.stderr.on("data", (text) => text.includes(awaited) && resolve(true)),
      );
      return { serves: await Promise.race([ready, ended]), pids: String(server.pid), stop };
    },
  };
}

const outcome = (says: string) => ({ ok: says === "", says: expect.stringContaining(says) });

test.each([
  ["--pre-vote", ""],
  ["ETCD_UNKNOWN=1", ""],
  ["unknown: 1\nmax-wals: 1_000\nmax-txn-ops: 1e3\npre-vote: yes\nenable-pprof: False\nwal-dir:", ""],
  ["--snapshots=5", "not defined: -snapshots"],
  ["--pre-vote true", "'true' is not a valid flag"],
  ["--name", "needs an argument"],
  ["ETCD_QUOTA_BACKEND_BYTES=8GB", "for flag -quota-backend-bytes"],
  ["ETCD_SNAPSHOT_COUNT=5", "both as a flag and as a variable"],
  ["ETCD_VERSION=v3.5.1", "ETCD_VERSION"],
  ["a: [", "cannot be read as YAML"],
  ["a:\n\tb: 1", "cannot be read as YAML"],
  ["quota-backend-bytes: 8GB", "whole number"],
  ['max-wals: "5"', "whole number"],
  ['peer-transport-security: { auto-tls: "true" }', "true or false"],
  ["listen-peer-urls: [unix://peer:1]", "not a list"],
  ["log-outputs: stderr", "must be a list"],
  ["election-timeout: 99", "five times"],
  ["election-timeout: 50001", "at most"],
  ["initial-cluster-state: old", "new or existing"],
  ["listen-peer-urls: 127.0.0.1:0", "needs a scheme"],
  ["listen-peer-urls: https://127.0.0.1:0", "no certificate"],
  ["listen-peer-urls: http://192.0.2.1:0", "192.0.2.1, which this host does not have"],
])("the configuration %j", async (change, says) => {
  const member = configure(change);
  expect(await member.read("validate")).toMatchObject(outcome(says));
  expect((await member.start()).serves).toBe(says === "");
});

test("YAML that only etcd's library accepts is not checked", async () => {
  const member = configure("cors: 'http://a:1,\nhttp://b:1'");
  await expect(member.read("validate")).rejects.toThrow("etcd may accept it");
  expect((await member.start()).serves).toBe(true);
});

const LOG = "wal/0000000000000000-0000000000000000.wal";
const eraseBeginning = (file: string) => writeFileSync(file, Buffer.alloc(131_072), { flag: "r+" });

test.each<[string, string, (file: string) => void]>([
  ["snap/db", "", () => {}],
  ["snap/db", "is missing or empty", rmSync],
  ["snap/db", "is damaged", eraseBeginning],
  ["snap/db", "is cut off", (file) => truncateSync(file, 8192)],
  [LOG, "is damaged", eraseBeginning],
])("after a crash: %s %s", async (file, says, damage) => {
  const member = configure();
  await (await member.start("compacted")).stop();
  damage(join(member.folder, "default.etcd/member", file));
  expect(await member.read("data")).toMatchObject(outcome(says));
  expect((await member.start()).serves).toBe(says === "");
});

test("only the data that the running member uses passes, under any path", async () => {
  const { folder, start, read } = configure();
  const { pids } = await start();
  const data = join(folder, "default.etcd");
  expect(await read("paths")).toMatchObject({ writes: [data, `${data}/member/wal`], reads: ["etcd.yml"] });
  cpSync(data, join(folder, "copy"), { recursive: true });
  symlinkSync(data, join(folder, "link"));
  for (const [change, says] of Object.entries({
    "--data-dir link --name other": "",
    "ETCD_NAME=other": "other.etcd/member/wal, which has no write-ahead log",
    "data-dir: copy": "is not the one that the running server writes",
    "--data-dir=copy --wal-dir=link/member/wal": "is not the database",
  }))
    expect(await configure(change, folder).read("data", { pids })).toMatchObject(outcome(says));
});

test.each([
  ["--force-new-cluster", true],
  ["ETCD_FORCE_NEW_CLUSTER=1", true],
  ["force-new-cluster: yes", true],
  ["--force-new-cluster=false", false],
])("%s", async (change, isForced) => {
  expect(await configure(change).read("founding")).toMatchObject({ isForced, hasLog: false });
});

test.each([
  ["http://0.0.0.0:2380", true],
  ["http://[::]:2380", true],
  ["http://localhost:2380,http://127.0.0.2:2380", true],
  ["http://localhost:2380", false],
  ["http://127.0.0.2:2381", false],
  ["https://127.0.0.2:2380", false],
])("a member that is listed at http://127.0.0.2:2380 listens at %s", async (listens, ok) => {
  const { read } = configure(`--listen-peer-urls=${listens}`);
  expect(await read("peer-address", { urls: "http://127.0.0.2:2380" })).toMatchObject({ ok });
});
