/** Manual runs on real hosts whose agents only observe, by a script that types what the screen prints and nothing else. */
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findConfirmations, findShownCommands } from "../support/typed-commands.ts";
import type { Hosts } from "./hosts.ts";
import { muster } from "./install-muster.ts";
import { listCommands } from "./three-nodes/judge.ts";
import { until } from "./until.ts";

const WITHIN_MS = 15 * 60_000;
const REPORTED_WITHIN_MS = 5_000;
const PAUSED = 5;

export interface ManualSite {
  readonly admin: string;
  readonly cluster: string;
  readonly members: readonly string[];
  readonly verbs: readonly string[];
  /** Lost writes, or what a simulator has recorded. */
  readonly harm: () => Promise<readonly string[]>;
  /** The leader or an administrator, and shell commands that stop and start it. */
  readonly early: { readonly findHost: () => Promise<string>; readonly stop: string; readonly start: string };
}

/** Calls `react` with each new part of the screen, while the command line keeps running. */
async function follow(hosts: Hosts, admin: string, line: string, react: (text: string) => Promise<unknown>) {
  const [program = "", ...words] = [...hosts.entering(admin), "muster", ...line.split(" ")];
  const failed = new AbortController();
  const child = execa(program, words, { reject: false, all: true, timeout: WITHIN_MS, cancelSignal: failed.signal });
  const reactions: Promise<unknown>[] = [];
  child.stdout.on("data", (chunk) => reactions.push(react(String(chunk)).catch((error) => failed.abort(error))));
  const { exitCode, all } = await child;
  await Promise.all(reactions);
  console.log(all);
  failed.signal.throwIfAborted();
  return { exitCode, screen: all };
}

/** `onOffer` gets the command with which a shut gate can be overruled. */
function typeAlong(hosts: Hosts, admin: string, line: string, onOffer = async (_: string): Promise<void> => {}) {
  const typed = new Set<string>();
  return follow(hosts, admin, line, async (text) => {
    const isRepeated = text.includes("do not run it again");
    const commands = findShownCommands(text).filter((one) => !(isRepeated && typed.has(JSON.stringify(one))));
    for (const one of commands) typed.add(JSON.stringify(one));
    const type = (typedLine: string) => [
      "sh",
      "-c",
      `cd /; ${typedLine} >/tmp/typed.log 2>&1 || { cat /tmp/typed.log; exit 1; }`,
    ];
    await Promise.all(commands.map((one) => hosts.run(one.host, type(one.line), { deadlineMs: WITHIN_MS })));
    for (const confirmation of commands.length > 0 ? findConfirmations(text) : [])
      await muster(hosts, admin, confirmation);
    for (const [offer] of text.matchAll(/resume \S+ --accept gate:\S+/g)) await onOffer(offer);
  });
}

/** `more` declares further tests, which run while the cluster is still unharmed. */
export function testManualRuns(hosts: Hosts, site: ManualSite, more = (): void => {}): void {
  const { admin, cluster, members, early } = site;
  const limit = { timeout: 3 * WITHIN_MS };
  const untilPlanned = () =>
    until("a manual stop can be planned", WITHIN_MS, async () => {
      const isUp = (await muster(hosts, admin, `status ${cluster} --check`)).exitCode === 0;
      return isUp && (await muster(hosts, admin, `plan stop ${cluster} --manual`)).exitCode === 0;
    });
  const configure = (edit: string) =>
    Promise.all(
      members.map((host) =>
        hosts.run(host, ["sh", "-ec", `${edit} /etc/muster/agent.yaml; systemctl restart muster-agent`], {
          deadlineMs: WITHIN_MS,
        }),
      ),
    );

  beforeAll(async () => {
    await configure("printf '\\nobserveOnly: true\\n' >>");
    await untilPlanned();
  }, WITHIN_MS);
  afterAll(() => configure("sed -i /^observeOnly:/d"), WITHIN_MS);

  test(
    `typing what the screen prints completes ${site.verbs.join(", ")}, and no agent runs a command`,
    limit,
    async () => {
      const read = async () => ({ harm: await site.harm(), commands: await listCommands(hosts, members) });
      const before = await read();
      const refused = await muster(hosts, admin, `stop ${cluster} --yes`);
      expect(refused.stdout + refused.stderr).toContain("Muster only observes");
      for (const verb of site.verbs) {
        const { exitCode, screen } = await typeAlong(hosts, admin, `${verb} ${cluster} --manual --yes`);
        expect(screen).toMatch(/^(SAFE TO POWER OFF|UP|DONE): .*There was no disagreement/m);
        expect(exitCode).toBe(0);
      }
      expect(await read()).toEqual(before);
    },
  );

  more();

  test("a stop out of turn is reported within 5 s", limit, async () => {
    await untilPlanned();
    const host = await early.findHost();
    const times = { stopped: 0, reported: 0 };
    const { exitCode, screen } = await follow(hosts, admin, `stop ${cluster} --manual --yes`, async (text) => {
      if (text.includes("out of turn")) times.reported ||= Date.now();
      if (times.stopped > 0 || findShownCommands(text).length === 0) return;
      times.stopped = Date.now();
      await hosts.run(host, ["sh", "-c", early.stop], { deadlineMs: WITHIN_MS });
    });
    await muster(hosts, admin, `abort ${cluster}`);
    await hosts.run(host, ["sh", "-c", `${early.start} >/dev/null 2>&1`], { deadlineMs: WITHIN_MS });
    console.log(`reported ${times.reported - times.stopped} ms after the stop was typed`);
    expect(screen).toMatch(new RegExp(`${host}.* out of turn`));
    expect(exitCode).toBe(PAUSED);
    expect(times.reported - times.stopped).toBeLessThan(REPORTED_WITHIN_MS);
  });
}
