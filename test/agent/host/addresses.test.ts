import { execaSync } from "execa";
import { expect, test } from "vitest";

const ADD_LINK = "mount -t sysfs sysfs /sys && ip link add own type veth peer name switch";
const canAddLink = !execaSync("unshare", ["-rmn", "sh", "-c", ADD_LINK], { reject: false }).failed;

const STEPS = [
  "ip address add 10.0.0.1/24 dev own; ip link set own up; ip link set switch up",
  "ip link set switch down",
  "ip address flush dev own; ip address add 10.0.0.2/24 dev own; ip link set switch up",
  "ip link delete own",
];

/** The kernel changes a link's state up to a second later, so the script waits until Node sees the change. */
const SCRIPT = `
  import { execSync } from "node:child_process";
  import { networkInterfaces } from "node:os";
  import { setTimeout } from "node:timers/promises";
  import { listHostAddresses } from ${JSON.stringify(import.meta.resolve("../../../agent/host/addresses.ts"))};
  for (const step of ${JSON.stringify(STEPS)}) {
    execSync(step);
    while ("own" in networkInterfaces() !== step.endsWith("up")) await setTimeout(20);
    console.log(JSON.stringify(listHostAddresses().filter(({ family }) => family === "IPv4").map(({ address }) => address)));
  }`;

test.runIf(canAddLink)(
  "an address stays while its link is down, and goes when it is replaced or its interface is deleted",
  () => {
    const node = [process.execPath, "--input-type=module", "-e", SCRIPT];
    const { stdout } = execaSync("unshare", ["-rmn", "sh", "-c", `${ADD_LINK} && exec "$@"`, "sh", ...node], {
      timeout: 120_000,
    });
    expect(stdout.split("\n").map((line) => JSON.parse(line))).toEqual([["10.0.0.1"], ["10.0.0.1"], ["10.0.0.2"], []]);
  },
);
