/** A capture script and a runbook reach what an agent reaches: real processes, and a server that requires TLS and a login. */
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { type AddressInfo, createServer as listen, type Server } from "node:net";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import type { ProcessesValue } from "../../../../agent/probes/kinds/processes.ts";
import { runProbe } from "../../../../agent/probes/run-probe.ts";
import { captureScript } from "../../../../controller/cli/offline/capture-script.ts";
import { noObservations } from "../../../../controller/cluster/observations/observation-reader.ts";
import { askProbe } from "../../../../controller/cluster/plan/runbook/probe-lines.ts";
import type { RunbookInput } from "../../../../controller/cluster/plan/runbook/runbook-steps.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { calm, definition, folder, node, ports, script, until } from "../../../agent/probes/support.ts";
import { makeAuthority } from "../../../support/certificates.ts";

function prepare(probes: object) {
  const definitions = new Map([["toy", definition({ probes, roles: { engine: { title: "Engine" } } })]]);
  const snapshot = readCluster(
    "toys.yaml",
    "cluster: toys\nproduct: toy\nnodes: { toy-1: { roles: [engine] } }",
    definitions,
  );
  const shell = (text: string) =>
    promisify(execFile)("sh", ["-c", `sudo() { "$@"; }; here() { $2; }; SSH=here\n${text}`]);
  const input = {
    definition: snapshot.definition,
    snapshot: { ...snapshot, readObservation: noObservations },
  } as unknown as RunbookInput;
  return {
    ask: async (name: string) => (await runProbe(node(), name, ports({ definitions }), calm())).yields,
    type: async (name: string) =>
      (await shell(snapshot.cluster.nodes.flatMap((one) => askProbe(input, one, name))[0]?.text ?? "")).stdout,
    capture: async () => {
      const { stdout, stderr } = await shell(captureScript(snapshot.cluster, snapshot.definition));
      return { all: stdout + stderr, probes: JSON.parse(stdout).nodes["toy-1"] };
    },
  };
}

test("both log in, and no secret is recorded", async () => {
  await using authority = await makeAuthority();
  const { ca, cert, key } = await authority.issue("db.example");
  const logins = ["Bearer s3cret", `Basic ${btoa("me:s3cret")}`];
  const tls = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key), requestCert: true };
  const server = createServer(tls, ({ headers }, response) =>
    logins.includes(headers.authorization ?? "") ? response.end("welcome") : response.writeHead(401).end(),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const file = `${folder()}/secret`;
  writeFileSync(file, "s3cret\n");
  const http = {
    url: `https://{address}:${(server.address() as AddressInfo).port}/`,
    authority: ca,
    certificate: cert,
    key,
    serverName: "db.example",
  };
  const command = { format: "text", env: { MODE: "on" }, secrets: { LOGIN: file } };
  const toy = prepare({
    token: { http: { ...http, tokenFile: file } },
    password: { http: { ...http, user: "me", passwordFile: file } },
    denied: { http },
    upper: { ...command, run: ["sh", "-c", "echo $MODE $LOGIN | tr a-z A-Z"] },
    leaky: { ...command, run: ["printenv", "LOGIN"] },
    later: { run: ["env"], format: "text" },
    recovery: { run: ["true"], format: "text", intrusive: "recovers" },
  });
  const { all, probes } = await toy.capture();
  expect(Object.keys(probes)).toEqual(["token", "password", "upper", "later"]);
  expect(all).not.toContain("s3cret");
  expect([probes.upper.stdout, await toy.type("upper")]).toEqual(["ON S3CRET\n", "ON S3CRET\n"]);
  expect(await toy.type("token")).toContain("welcome");
});

test("`named` finds a replaced program and a script, but neither a reader of that file nor a container's", async () => {
  const root = folder();
  const name = `db${process.pid}`;
  const start = (program: string, ...rest: string[]) => {
    const child = spawn(program, rest);
    onTestFinished(() => void child.stdin.end());
    return child;
  };
  copyFileSync("/bin/cat", `${root}/${name}`);
  const server = start(`${root}/${name}`, "-u");
  const contained = start("unshare", "-Urpf", `${root}/${name}`);
  contained.stdin.on("error", () => {}).write("up");
  await until(
    "the container, if there may be one",
    () => contained.exitCode !== null || contained.stdout.read() !== null,
  );
  renameSync(`${root}/${name}`, `${root}/${name}.dpkg-tmp`);
  rmSync(`${root}/${name}.dpkg-tmp`);
  const scripted = start("/bin/bash", script(`${root}/${name}`, "read"), "-c");
  start("/bin/cat", `${root}/${name}`, "-");
  const toy = prepare({ servers: { processes: { named: [name], contains: { unbuffered: " -u" } } } });
  const processes = [server, scripted].map(({ pid }) =>
    expect.objectContaining({ pid, contains: { unbuffered: pid === server.pid }, unit: expect.any(String) }),
  );
  const seen = await toy.ask("servers");
  const values = [seen.result === "seen" && seen.value];
  if (process.getuid?.() === 0) values.push(JSON.parse((await toy.capture()).probes.servers.stdout));
  for (const value of values) {
    expect(value).toMatchObject({ processes: expect.arrayContaining(processes) });
    expect(value).toHaveProperty("processes.length", 2);
  }
});

/** Runs a command that ends in cat. Resolves once that answers. */
async function startCat(words: readonly string[], listener?: Server): Promise<void> {
  const [program = "", ...rest] = words;
  const inherited = listener ? [(listener as Server & { _handle: { fd: number } })._handle.fd] : [];
  const child = spawn(program, rest, { stdio: ["pipe", "pipe", "inherit", ...inherited] });
  onTestFinished(() => void child.stdin?.end());
  child.stdin?.write("up");
  await once(child.stdout ?? child, "data");
}

/** What an agent and a capture list, by the last word of each command line. */
async function listBoth(processes: object, words: readonly string[]): Promise<string[][]> {
  const contains = Object.fromEntries(words.map((word) => [word, `/${word}`]));
  const toy = prepare({ servers: { processes: { ...processes, contains } } });
  const seen = await toy.ask("servers");
  const values = [seen.result === "seen" ? seen.value : seen, JSON.parse((await toy.capture()).probes.servers.stdout)];
  return values.map((value: ProcessesValue) =>
    value.processes.flatMap((one) => words.filter((word) => one.contains[word])).sort(),
  );
}

const isRoot = process.getuid?.() === 0;

test.skipIf(!isRoot)("a client is left out, also if it is a link to the server's program", async () => {
  const root = folder();
  copyFileSync("/bin/cat", `${root}/server`);
  for (const link of ["client", "client-with-a-long-name"]) symlinkSync("server", `${root}/${link}`);
  const programs = [`${root}/server`, `${root}/client`, `${root}/client-with-a-long-name`];
  await Promise.all([...programs, script(`${root}/tool`, "cat; :")].map((program) => startCat([program])));
  const except = ["client", "client-with-a-long-name", "tool"];
  const listed = await listBoth({ under: root, user: "root", except }, ["server", "client", "tool"]);
  expect(listed).toEqual([["server"], ["server"]]);
});

test
  .skipIf(!isRoot || spawnSync("unshare", ["-mnpf", "true"]).status !== 0)
  .each(["named", "under", "containers.named"])(
  "%s: a server in a container counts exactly if it uses the node's data or port",
  async (by) => {
    const [root, name] = [folder(), `db${process.pid}`];
    for (const path of ["bin", "data/base/1", "unrelated", "inside"]) mkdirSync(`${root}/${path}`, { recursive: true });
    copyFileSync("/bin/cat", `${root}/bin/${name}`);
    const [own, other] = [listen(), listen()];
    for (const server of [own, other]) {
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
    }
    const mount = (from: string, to = "inside") => `mount --bind ${root}/${from} ${root}/${to}; cd ${root}/${to}`;
    const containers: Record<string, readonly [string, Server?]> = {
      byFolder: [mount("data")],
      byFile: [`${mount("data")}; exec 4>base/1/table; cd /`],
      byParent: [`${mount("")}; cd data/base`],
      byPart: [mount("data/base")],
      byPort: ["cd /", own],
      withSamePath: [mount("unrelated", "data")],
      withOtherPort: [mount("unrelated"), other],
    };
    for (const [word, [line, listener]] of Object.entries(containers)) {
      const run = `${line}; exec ${root}/bin/${name} - /dev/null/${word} 2>/dev/null`;
      await startCat(["unshare", listener ? "-mpf" : "-mnpf", "sh", "-ec", run], listener);
    }
    const isImaged = by === "containers.named";
    if (isImaged) await startCat([`${root}/bin/${name}`, "-", "/dev/null/onHost"]);
    const probe = {
      ...(by === "named" ? { named: [name] } : { under: `${root}/${isImaged ? "elsewhere" : "bin"}`, user: "root" }),
      containers: {
        data: [`${root}/data/state/..`],
        ports: [String((own.address() as AddressInfo).port)],
        ...(isImaged && { named: [name] }),
      },
    };
    const users = ["byFile", "byFolder", "byParent", "byPart", "byPort"];
    expect(await listBoth(probe, [...Object.keys(containers), "onHost"])).toEqual([users, users]);
  },
);
