/** Installs the last commit with npm as a user does, from an empty folder with the machine's Node. Needs the npm registry and apt's mirror. */
import { chmodSync, cpSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { findNatsServer } from "../../controller/rehearsal/find-nats-server.ts";
import { TestFleet } from "../security/fleet.ts";
import { CLONE } from "../support/packages.ts";
import { doExercises, openPracticeSite } from "../support/practice-site.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const scratch = createTemporaryFolder(afterAll);
const LONG = { timeout: 1_200_000 };
const NOBODY = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : null;
const PATH = (process.env.PATH ?? "").split(":").filter((folder) => !/node_modules|\.tools/.test(folder));
const ENV = Object.entries(process.env).filter(([name]) => !/^(npm_|MUSTER_|XDG_|NODE_(ENV|PATH|COMPILE))/.test(name));

beforeAll(() => chmodSync(scratch, 0o755));

/** A user with an empty home, who finds commands in the prefix of `installer`. */
async function createUser(name: string, ids: typeof NOBODY, installer = name) {
  const [home, prefix] = [join(scratch, name), join(scratch, installer, "prefix")];
  mkdirSync(home);
  await execa("git", ["clone", "-q", "--depth=1", `file://${CLONE}`, `${home}.clone`]);
  if (ids) await execa("chown", ["-R", `${ids.uid}:${ids.gid}`, home, `${home}.clone`]);
  const env = { ...Object.fromEntries(ENV), HOME: home, PATH: [`${prefix}/bin`, ...PATH].join(":") };
  const run = execa({ ...ids, cwd: home, env, extendEnv: false, stdin: "ignore" });
  const rehearse = async (example: string) => {
    await run("sh", ["-c", `muster docs examples/${example} > cluster.yaml`]);
    const { stdout } = await run`muster rehearse restart -f cluster.yaml`;
    expect(stdout).toMatch(/done/i);
  };
  const practise = async (site: string) =>
    await doExercises(
      await openPracticeSite([`${prefix}/bin/muster`], ["-f", site], { ...ids, cwd: home, env, extendEnv: false }),
    );
  return { home, prefix, clone: `${home}.clone`, run, rehearse, practise };
}

test("from a git URL, without root, a rehearsal runs at once", LONG, async () => {
  const { prefix, clone, run, rehearse, practise } = await createUser("git", NOBODY);
  await run`npm install -g --prefix ${prefix} git+file://${clone}`;
  // Two first uses at the same time.
  for (const { stdout } of await Promise.all([run`muster-agent --help`, run`muster-controller --help`]))
    expect(stdout).toContain("--config");
  await rehearse("bi-prod.yaml");
  const site = await run`muster rehearse restart -f ${clone}/docs/examples/fleet --yes`;
  expect(site.stdout).toContain("Done in order: stop bi, stop wh, start wh, start bi, restart oc");
  expect(await practise(`${clone}/docs/examples/fleet`)).toHaveLength(13);
  await expect(run`muster check missing.yaml`).rejects.toMatchObject({ exitCode: 2 });
});

test(
  "from a tarball, another user rehearses, the daemons stop a cluster, and an upgrade takes effect",
  LONG,
  async () => {
    const { home, prefix, clone, run } = await createUser("tarball", null);
    cpSync(findNatsServer(), join(clone, ".tools/usr/sbin/nats-server"));
    const install = async () => {
      const tarball = await run`npm pack --silent ${clone}`;
      await run`npm install -g --ignore-scripts --prefix ${prefix} ${join(home, tarball.stdout)}`;
    };
    await install();
    const guest = await createUser("guest", NOBODY, "tarball");
    await guest.rehearse("etcd-lab.yaml");
    expect(existsSync(join(guest.home, ".cache/muster/.tools"))).toBe(false);
    await run`muster --version`;

    const fleet = await TestFleet.create(["h1"]);
    onTestFinished(() => fleet.remove());
    await fleet.startNats();
    // These write the configuration with which the installed daemons take over.
    await Promise.all([fleet.startController(), fleet.startAgent("h1")]);
    await Promise.all([fleet.stop("c1"), fleet.stop("h1")]);
    const daemons = Object.entries({ controller: "c1", agent: "h1" }).map(([program, name]) =>
      run(`muster-${program}`, ["--config", join(fleet.dir, `${name}.yaml`)], { reject: false }),
    );
    for (const daemon of daemons) onTestFinished(() => void daemon.kill("SIGKILL"));
    await fleet.leads();
    await fleet.run(fleet.root(), "stop");
    const get = async (path: string) => (await run`curl -ksf https://${fleet.addressOf("c1-http")}${path}`).stdout;
    const [script = "/missing.js"] = /\/assets\/[^"]+\.js/.exec(await get("/")) ?? [];
    expect(await get(script)).toContain("/v1");
    expect(JSON.parse(await get("/openapi.json"))).toHaveProperty("paths");
    for (const daemon of daemons) daemon.kill("SIGTERM");
    expect((await Promise.all(daemons)).map(({ exitCode }) => exitCode)).toEqual([0, 0]);

    await run("sh", ["-c", `echo newer > ${clone}/docs/new.md`]);
    await install();
    expect((await guest.run`muster docs new`).stdout).toBe("newer");
  },
);
