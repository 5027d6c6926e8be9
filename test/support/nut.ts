/** Debian's dummy-ups, upsd and a primary upsmon on loopback, never as root. The shutdown command only writes a file. */
import { once } from "node:events";
import { chownSync, cpSync, existsSync, globSync, renameSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { onTestFinished } from "vitest";
import { createTemporaryFolder } from "./temporary-folder.ts";

/** MUSTER_NUT names the unpacked packages of another version. */
const TREE = process.env.MUSTER_NUT ?? fileURLToPath(new URL("../../.tools/nut/tree", import.meta.url));
const NOBODY = 65_534;

export async function prepareNut() {
  const folder = createTemporaryFolder();
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  if (user.uid) chownSync(folder, NOBODY, NOBODY);
  // That user may be unable to read the clone.
  const tree = join(folder, "tree");
  cpSync(TREE, tree, { recursive: true, verbatimSymlinks: true });
  const env = {
    ...{ NUT_CONFPATH: folder, NUT_STATEPATH: folder, NUT_ALTPIDPATH: folder, NUT_PIDPATH: folder, PATH: folder },
    LD_LIBRARY_PATH: globSync(`${tree}/{,usr/}lib/*-linux-gnu`).join(":"),
  };
  const run = (line: string) => {
    const [name = "", ...args] = line.split(" ");
    const places = [tree, ""].flatMap((root) =>
      ["lib/nut", "usr/lib/nut", "usr/bin"].map((at) => `${root}/${at}/${name}`),
    );
    return execa(places.find(existsSync) ?? name, args, {
      ...user,
      env,
      extendEnv: false,
      cwd: folder,
      timeout: 900_000,
    });
  };
  const start = (line: string) => {
    const daemon = run(`${line} -u nobody`);
    const ended = daemon.catch((error) => error.isTerminated || console.error(error.message));
    const stop = async () => {
      daemon.kill("SIGKILL");
      await ended;
    };
    onTestFinished(stop);
    return { stop, signal: (name: NodeJS.Signals) => daemon.kill(name) };
  };
  const write = (name: string, ...lines: string[]) => {
    writeFileSync(join(folder, "new"), `${lines.join("\n")}\n`, { mode: 0o644 });
    renameSync(join(folder, "new"), join(folder, name));
  };
  const setUps = (status: string, runtime = 3600, charge = 100) =>
    write("ups.seq", `battery.runtime: ${runtime}`, `battery.charge: ${charge}`, `ups.status: ${status}`);

  const free = createServer().listen(0, "127.0.0.1");
  await once(free, "listening");
  const { port } = free.address() as AddressInfo;
  free.close();
  const server = `127.0.0.1:${port}`;
  await run("certutil -N -d . --empty-password");
  await run(
    "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out ca.pem -subj /CN=upsd -addext subjectAltName=IP:127.0.0.1",
  );
  await run("openssl pkcs12 -export -in ca.pem -inkey key.pem -name upsd -out upsd.p12 -passout pass:x");
  await run("pk12util -i upsd.p12 -d . -W x");
  setUps("OL");
  write("ups.conf", "pollinterval = 1", "[rack]", "driver = dummy-ups", "port = ups.seq");
  write("upsd.conf", `LISTEN 127.0.0.1 ${port}`, `CERTPATH ${folder}`, "CERTIDENT upsd x");
  write("password", 'a "b" #c\\d=e');
  write(
    "upsd.users",
    "[primary]\npassword = p\nupsmon primary",
    '[muster]\npassword = "a \\"b\\" \\#c\\\\d=e"\nupsmon secondary',
  );
  write(
    "upsmon.conf",
    `MONITOR rack@${server} 1 primary p primary`,
    `SHUTDOWNCMD "echo >${folder}/shut-down"`,
    `POWERDOWNFLAG ${folder}/killpower`,
    "HOSTSYNC 600\nDEADTIME 600\nFINALDELAY 0\nPOLLFREQ 1\nPOLLFREQALERT 1",
  );
  return {
    settings: { name: "rack", server, passwordFile: join(folder, "password"), tls: { ca: join(folder, "ca.pem") } },
    setUps,
    startDriver: () => start("dummy-ups -a rack -F"),
    startUpsd: () => start("upsd -F"),
    startPrimary: () => start("upsmon -F -p"),
    hasShutDown: () => existsSync(join(folder, "shut-down")),
  };
}
