/** Runs in every test file of a lab: after a failed test, the next one begins by making the cluster whole. */
import { afterEach, beforeEach } from "vitest";
import { listClusters } from "./clusters.ts";
import { hostsAt } from "./hosts.ts";
import { readVariant } from "./variant.ts";

const WITHIN_MS = 10 * 60_000;
const cluster = listClusters(readVariant())[process.env.MUSTER_LAB_CLUSTER ?? ""];
let hasFailed = false;

afterEach(({ task }) => {
  hasFailed = task.result?.state === "fail";
});

beforeEach(async () => {
  if (hasFailed) await cluster?.makeWhole?.(hostsAt(JSON.parse(process.env.MUSTER_LAB ?? "")));
}, WITHIN_MS);
