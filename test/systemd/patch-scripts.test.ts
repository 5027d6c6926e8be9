/** The bundled patch scripts, with the host's files in a temporary folder and systemd and rpm played by scripts. */
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { execa } from "execa";
import { expect, test } from "vitest";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const KERNEL_BOOT = 1_800_000_000;
const HOUR = 3600;

interface Host {
  /** Seconds after the kernel's boot. */
  readonly systemdStarted: number;
  readonly kernelInstalled: number;
  /** How far the clock was ahead when systemd started. */
  readonly clockAhead: number;
}

function runScript(name: string, args: readonly string[], { systemdStarted, kernelInstalled, clockAhead }: Host) {
  const root = createTemporaryFolder();
  const write = (path: string, text: string): void => writeFileSync(`${root}/${path}`, text, { mode: 0o755 });
  const stamp = new Date((KERNEL_BOOT + systemdStarted + clockAhead) * 1000).toUTCString();
  const installed = KERNEL_BOOT + kernelInstalled;
  mkdirSync(`${root}/info`);
  write("info/linux-image-6.1.list", "");
  utimesSync(`${root}/info/linux-image-6.1.list`, installed, installed);
  write("stat", `ctxt 1\nbtime ${KERNEL_BOOT}\n`);
  write("os-release", 'ID="amzn"\n');
  write("systemctl", `#!/bin/sh\ncase $2 in *Monotonic) echo ${systemdStarted * 1e6} ;; *) echo "${stamp}" ;; esac`);
  write("rpm", `#!/bin/sh\necho ${installed} kernel-6.1`);
  write("dnf", "#!/bin/sh\nexit 0");
  const script = readFileSync(new URL(`../../systemd/patching/${name}`, import.meta.url), "utf8")
    .replace("PATH=", `PATH=${root}:`)
    .replace(
      /\/(proc|etc|run|etc\/dnf\/vars|var\/lib\/dpkg)\/(stat|os-release|reboot-required|releasever|info)\b/g,
      `${root}/$2`,
    );
  return execa("sh", ["-c", script, name, ...args], { reject: false });
}

const HOSTS: [string, Host, boolean][] = [
  ["a clock that was ahead at the boot", { systemdStarted: 5, kernelInstalled: HOUR, clockAhead: 8 * HOUR }, true],
  ["a clock that was behind at the boot", { systemdStarted: 5, kernelInstalled: -60, clockAhead: -8 * HOUR }, false],
  ["a container that has restarted since", { systemdStarted: 2 * HOUR, kernelInstalled: HOUR, clockAhead: 0 }, false],
];

for (const name of ["patch-apt", "patch-dnf"])
  test.for(HOSTS)(`${name} knows whether a kernel is newer than the boot, with %s`, async ([, host, isNeeded]) => {
    expect((await runScript(name, ["reboot-needed"], host)).exitCode).toBe(isNeeded ? 0 : 1);
  });

test("on Amazon Linux, patch-dnf first advises a release that goes on finding updates", async () => {
  const { exitCode, stderr } = await runScript("patch-dnf", ["upgrade"], {
    systemdStarted: 5,
    kernelInstalled: 0,
    clockAhead: 0,
  });
  expect([exitCode, /--releasever=(\w+)/.exec(stderr)?.[1]]).toEqual([2, "latest"]);
});
