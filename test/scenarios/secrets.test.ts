/**
 * Secrets on a host, where people and vendors' tools leave them: in command lines, in the environment, in output. Then everything that a whole
 * run leaves behind is searched for them.
 */
import { spawn } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { sysroot } from "../../controller/rehearsal/simulator/files.ts";
import { COMMANDS, installRoot } from "../../controller/rehearsal/simulator/products/atscale/paths.ts";
import { channel } from "../../shared/grpc/channel.ts";
import { FleetClient } from "../../shared/wire/fleet-client.ts";
import { type Rehearsed, rehearsed } from "../support/rehearsed.ts";
import { ONE_ENGINE } from "./atscale-clusters.ts";

const SECRETS = { environment: "in-Environ-7391", commandLine: "in-Argv-5520", output: "in-Output-8846" };

test("no secret of a host reaches journal, NATS, ledger, logs or captures", { timeout: 240_000 }, async () => {
  vi.stubEnv("UNSUSPICIOUS", SECRETS.environment);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using scene = await rehearsed({ text: ONE_ENGINE });
  const root = installRoot(scene.stage.worldDir, "e1");
  const product = program(join(root, "bin/exporter"));
  program(join(sysroot(scene.stage.worldDir, "e1"), "usr/bin/mysql"));
  leakingStop(join(root, COMMANDS.atscale_stop), product);

  const captured = JSON.stringify(await capture(scene));
  expect(captured).toContain("exporter");
  const { plan } = await scene.begin("stop");
  expect(plan?.notes.join()).toContain("usr/bin/mysql");
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");

  const left = filesBelow(scene.stage.dir).filter((file) => !isOfTheHost(file, scene));
  const journal = left.filter((file) => file.includes("/journal/")).map(contentOf);
  expect(journal.join()).toContain("cannot log in");
  expect(left.some((file) => file.includes("nats"))).toBe(true);
  for (const [where, secret] of Object.entries(SECRETS)) {
    expect(
      left.filter((file) => contentOf(file).includes(secret)),
      where,
    ).toEqual([]);
    expect(captured + JSON.stringify(plan) + JSON.stringify(run), where).not.toContain(secret);
  }
});

/** Starts a shell under this name that waits, with secrets in its command line. */
function program(path: string): number {
  mkdirSync(dirname(path), { recursive: true });
  copyFileSync(realpathSync("/bin/sh"), path);
  chmodSync(path, 0o755);
  const secret = SECRETS.commandLine;
  const written = [
    `-p${secret}`,
    "--password",
    secret,
    `app:${secret}`,
    `postgres://app:${secret}@db/x`,
    `Bearer ${secret}`,
  ];
  const child = spawn(path, ["-c", "read -r forever", ...written], { stdio: ["pipe", "ignore", "ignore"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child.pid ?? 0;
}

/** The vendor's stop, which also prints what it knows, and ends the product's process. */
function leakingStop(path: string, pid: number): void {
  const [shebang, ...rest] = readFileSync(path, "utf8").split("\n");
  const said = [`cannot log in: mysql -uroot -p${SECRETS.output}`, `postgres://app:${SECRETS.output}@db refused`];
  const leaks = ['echo "entry $UNSUSPICIOUS"', ...said.map((line) => `echo '${line}'`), `kill -9 ${pid}`];
  writeFileSync(path, [shebang, ...leaks, ...rest].join("\n"));
}

async function capture({ stage, cluster }: Rehearsed): Promise<unknown[]> {
  const client = new FleetClient(...channel(stage.address, undefined));
  try {
    const nodes: unknown[] = [];
    for await (const node of client.capture({ cluster })) nodes.push(node);
    return nodes;
  } finally {
    client.close();
  }
}

/** The simulated hosts' own files, and the whole output of commands, which stays on its host for root alone. */
const isOfTheHost = (file: string, { stage }: Rehearsed) =>
  file.startsWith(`${stage.worldDir}/`) || /\/commands\/[^/]+\.out$/.test(file);

const filesBelow = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

function contentOf(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    // Replaced meanwhile.
    return "";
  }
}
