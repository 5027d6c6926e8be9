/** Restarts the client, and reads what it has met since. */
import type { Hosts } from "../hosts.ts";
import { ACKNOWLEDGED } from "./cluster.ts";
import { CLIENT, type Database, listEndpoints } from "./database.ts";
import { untilItWrites } from "./judge.ts";

/** After each write and each failure. It is the resolution of the write gap. */
const PAUSE_SECONDS = 0.05;
/** One line for each failed attempt. */
const FAILURES = "/root/failures";

/** With empty notes, and connected to the first node that takes writes. It never repeats a write that failed. */
export async function restartClient(hosts: Hosts, database: Database): Promise<void> {
  const script = `systemctl stop writer; : >${FAILURES}; : >${ACKNOWLEDGED}
    systemd-run --unit=writer --setenv=LAB_PAUSE=${PAUSE_SECONDS} --property=StandardOutput=append:${FAILURES} \
    --property=StandardError=journal python3 /root/writer.py ${listEndpoints(hosts, database)} ${ACKNOWLEDGED}`;
  await hosts.run(CLIENT, ["sh", "-c", script]);
  await untilItWrites(hosts);
}

const readLines = async (hosts: Hosts, file: string): Promise<string[]> =>
  (await hosts.run(CLIENT, ["cat", file])).split("\n").filter(Boolean);

export const readFailures = (hosts: Hosts): Promise<string[]> => readLines(hosts, FAILURES);

export const readWriteTimes = async (hosts: Hosts): Promise<number[]> =>
  (await readLines(hosts, ACKNOWLEDGED)).map((line) => Number.parseFloat(line) * 1000);

/** The node that has acknowledged the client's last write. */
export async function readWrittenHost(hosts: Hosts): Promise<string | undefined> {
  const [, , address] = (await hosts.run(CLIENT, ["tail", "-n1", ACKNOWLEDGED])).split(" ");
  return hosts.nodes.find((node) => hosts.address(node) === address);
}
