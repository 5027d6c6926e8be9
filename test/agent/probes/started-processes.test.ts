/** Counts what the checks of files before one stop cost an agent. Timers stand still, so a slow machine counts the same. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import { describeUnit } from "../../support/inspected-host.ts";
import { calm, folder, node, ports } from "./support.ts";

/** One shell for the agent's user, and the probe `wal`. A server with a user of its own adds one. */
const MAX_STARTED = 2;
const MAX_RUN_IN_SHELL = 13;

test("etcd's checks share a shell, and do not run etcd again after the plan", async () => {
  const at = folder();
  mkdirSync(`${at}/member/wal`, { recursive: true });
  writeFileSync(`${at}/member/wal/0.wal`, "");
  copyFileSync("/bin/true", `${at}/etcd`);
  await sleep(60);
  const etcd = loadDefinition(new URL("../../../shared/products/etcd/product.yaml", import.meta.url).pathname);
  const unit = describeUnit([`${at}/etcd`, `--data-dir=${at}`]);
  const member = node({ product: "etcd", roles: ["member"], digest: etcd.digest });
  // The probes that are left out need a running member, or run only for a task.
  const names = Object.entries(etcd.probes).flatMap(([name, { beats }]) =>
    beats === false && !["members", "roster", "listener", "data", "replaced", "errors", "linked"].includes(name)
      ? name
      : [],
  );
  const check = async (): Promise<void> => {
    const pinnedOptions = { etcd: { walDir: `${at}/member/wal` } };
    const agent = ports({ definitions: new Map([["etcd", etcd]]), pinnedOptions, readUnits: async () => [unit] });
    const answers = await Promise.all(names.map((name) => runProbe(member, name, agent, calm())));
    expect(answers.filter(({ yields }) => yields.result !== "seen")).toEqual([]);
  };
  expect(names).toEqual(expect.arrayContaining(["validator", "paths", "files", "founding", "stored", "needs"]));
  await check();

  const onStart = vi.fn();
  subscribe("child_process", onStart);
  const write = vi.spyOn(Duplex.prototype, "write");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => {
    unsubscribe("child_process", onStart);
    write.mockRestore();
    vi.runOnlyPendingTimers().useRealTimers();
  });
  await check();
  const scripts = write.mock.calls.map(([text]) => String(text)).filter((text) => text.startsWith("(cd "));
  expect(scripts).not.toEqual([]);
  expect(scripts.filter((script) => script.includes("--version"))).toEqual([]);
  expect(onStart.mock.calls.length).toBeLessThanOrEqual(MAX_STARTED);
  expect(scripts.length).toBeLessThanOrEqual(MAX_RUN_IN_SHELL);
});
