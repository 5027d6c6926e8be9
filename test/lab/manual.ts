/** Manual runs on real hosts whose agents only observe, by a script that types what the screen prints and nothing else. */
import { execa } from "execa";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findConfirmations, findShownCommands } from "../support/typed-commands.ts";
import type { Hosts } from "./hosts.ts";
import { muster } from "./install-muster.ts";
import { listCommands } from "./three-nodes/judge.ts";
import { until } from "./until.ts";

const WITHIN_MS = 15 * 60_000;
const REPORTED_WITHIN_MS = 5_000;
const RECOVERED_WITHIN_MS = 3 * 60_000;
const [REFUSED, PAUSED] = [3, 5];

export interface ManualSite {
  readonly admin: string;
  readonly cluster: string;
  readonly members: readonly string[];
  readonly verbs: readonly string[];
  /** Lost writes, or what a simulator has recorded. */
  readonly harm: () => Promise<readonly string[]>;
  /** The leader or an administrator, and shell commands that stop and start it. */
  readonly early: { readonly findHost: () => Promise<string>; readonly stop: string; readonly start: string };
  /** A vendor's tool whose output a shell filter changes during a run, and the reason that the gate must give offline. */
  readonly unknownForm: {
    readonly during: "stop" | "start";
    readonly findHosts: () => Promise<readonly string[]>;
    readonly tool: string;
    readonly filter: string;
    readonly reason: RegExp;
  };
}

/** Arguments: the tool, and a shell filter. The original keeps its name, by which a simulator knows it. */
const WRAP_TOOL = `mkdir -p /usr/lib/original; cp -a "$1" /usr/lib/original/; printf '%s\\n' "$2" >/usr/lib/original/filter.sh
printf '#!/bin/bash\\nset -o pipefail\\n/usr/lib/original/%s "$@" | sh /usr/lib/original/filter.sh\\n' "$(basename "$1")" >"$1.new"
chmod 755 "$1.new"; mv "$1.new" "$1"`;
const UNWRAP_TOOL = `cp -a "/usr/lib/original/$(basename "$1")" "$1.new"; mv "$1.new" "$1"`;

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
    for (const [offer] of text.matchAll(/resume \S+ --override gate:\S+/g)) await onOffer(offer);
  });
}

/** Overrules the first gate that is offered, repairs the tool, and types on. Returns the last screen. */
async function runWithUnknownForm(hosts: Hosts, { admin, cluster, unknownForm }: ManualSite) {
  const { during, findHosts, tool, filter } = unknownForm;
  const affected = await findHosts();
  const change = (script: string) =>
    Promise.all(affected.map((host) => hosts.run(host, ["sh", "-ec", script, "sh", tool, filter])));
  if (during === "start") expect((await typeAlong(hosts, admin, `stop ${cluster} --manual --yes`)).exitCode).toBe(0);
  await change(WRAP_TOOL);
  let isOverruled = false;
  const first = await typeAlong(hosts, admin, `${during} ${cluster} --manual --yes`, async (offer) => {
    if (isOverruled) return;
    isOverruled = true;
    expect(await muster(hosts, admin, offer)).toMatchObject({ exitCode: 0 });
    await change(UNWRAP_TOOL);
  });
  const { screen } = first.exitCode === PAUSED ? await typeAlong(hosts, admin, `watch ${cluster}`) : first;
  return { screen, affected };
}

export function testManualRuns(hosts: Hosts, site: ManualSite): void {
  const { admin, cluster, members, early } = site;
  const limit = { timeout: 3 * WITHIN_MS };
  const untilPlanned = () =>
    until("a manual stop can be planned", RECOVERED_WITHIN_MS, async () => {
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

  // For each test, since agents that only observe could not make the cluster whole after a failure.
  beforeEach(async () => {
    await configure("printf '\\nobserveOnly: true\\n' >>");
    await untilPlanned();
  }, WITHIN_MS);
  afterEach(() => configure("sed -i /^observeOnly:/d"), WITHIN_MS);

  test(
    `typing what the screen prints completes ${site.verbs.join(", ")}, and no agent runs a command`,
    limit,
    async () => {
      const read = async () => ({ harm: await site.harm(), commands: await listCommands(hosts, members) });
      const before = await read();
      const refused = await muster(hosts, admin, `stop ${cluster} --yes`);
      expect(refused.exitCode).toBe(REFUSED);
      for (const verb of site.verbs) {
        expect((await typeAlong(hosts, admin, `${verb} ${cluster} --manual --yes`)).exitCode).toBe(0);
        const { events } = JSON.parse((await muster(hosts, admin, `log ${cluster} -o json`)).stdout);
        expect(events.map(({ type }: { type: string }) => type)).not.toContain("disagreement");
      }
      expect(await read()).toEqual(before);
    },
  );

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

  test("an unknown form ends in a named disagreement, which the anonymized file reproduces", limit, async () => {
    await untilPlanned();
    const { screen, affected } = await runWithUnknownForm(hosts, site);
    const captured = await muster(hosts, admin, `capture ${cluster} --anonymize --to /tmp/report.yaml`, WITHIN_MS);
    const report = await hosts.run(admin, ["cat", "/tmp/report.yaml"]);
    const offline = await hosts.exec(admin, "unshare --net muster plan stop --capture /tmp/report.yaml".split(" "));
    console.log(captured.stdout, captured.stderr, offline.stdout, offline.stderr);
    const unwrap = (text: string) => text.replaceAll(/\s+/g, " ");
    expect(unwrap(screen)).toMatch(new RegExp(`NOT VERIFIED.*Disagreement in .* said that .*(${affected.join("|")})`));
    expect(captured.stderr).toContain("Checked: the plans");
    expect(/Disagreement 1: .*?stays shut: (.{0,200})/.exec(unwrap(offline.stdout))?.[1]).toMatch(
      site.unknownForm.reason,
    );
    expect([...members, ...members.map(hosts.address)].filter((name) => report.includes(name))).toEqual([]);
  });
}
