/** Runs in every test file of a lab: a failed test prints what Muster says, and the next one begins by making the cluster whole. */
import { afterEach, beforeEach } from "vitest";
import { listClusters } from "./clusters.ts";
import { hostsAt } from "./hosts.ts";
import { readLastRefusal } from "./install-muster.ts";
import { readVariant } from "./variant.ts";

const WITHIN_MS = 10 * 60_000;
const SHOW_STATE = `muster status -o wide; for name in $(muster clusters | awk 'NR > 1 { print $1 }'); do muster why "$name"; done`;
const cluster = listClusters(readVariant())[process.env.MUSTER_LAB_CLUSTER ?? ""];
const openHosts = () => hostsAt(JSON.parse(process.env.MUSTER_LAB ?? ""));
let hasFailed = false;

afterEach(async ({ task }) => {
  hasFailed = task.result?.state === "fail";
  if (!hasFailed || !cluster) return;
  const { stdout, stderr } = await openHosts().exec(cluster.admin, ["bash", "-lc", SHOW_STATE], { deadlineMs: 60_000 });
  console.log(`After the failure:\n${stdout}${stderr}\n${readLastRefusal()}`);
}, WITHIN_MS);

beforeEach(async () => {
  if (hasFailed) await cluster?.makeWhole?.(openHosts());
}, WITHIN_MS);
