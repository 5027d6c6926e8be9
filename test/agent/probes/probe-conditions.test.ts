import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { ProbeDependencies } from "../../../agent/probes/probe-dependencies.ts";
import { probeNames, runProbe } from "../../../agent/probes/run-probe.ts";
import { atscale } from "../../support/atscale-sight.ts";
import { calm, definition, folder, node, ports, script } from "./support.ts";

// Judged by the records that the programs themselves write when they run.

const down = "unix:///run/supervisor.sock no such file";

/** Programs of a host that record each run, and what `status` prints. */
function host(prints: string) {
  const root = folder();
  const log = join(root, "runs");
  script(join(root, "status"), `echo status >>${log}; echo '${prints}'`);
  script(join(root, "list"), `echo list >>${log}; sleep 300`);
  return { root, ran: () => (existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : []) };
}

const stoppedHost = (parts: object) => {
  const made = host(down);
  const probes = {
    services: { run: [join(made.root, "status")], format: "supervisorctl", ...parts },
    postgres: {
      run: [join(made.root, "list")],
      format: "patronictl",
      askIf: { probe: "services", that: 'services.supervisor == "up"' },
    },
    processes: { processes: { under: made.root, user: "root" } },
  };
  return { ...made, at: ports({ definitions: new Map([["toy", definition({ probes })]]), rehearsal: {} }) };
};

test("a listing that needs a running product does not run without it, and is marked as not asked", async () => {
  const { at, ran } = stoppedHost({});
  const { yields } = await runProbe(node(), "postgres", at, calm());
  expect(yields).toMatchObject({ result: "unknown", notAsked: true, reason: expect.stringMatching(/^not checked/) });
  expect(ran()).toEqual(["status"]);
});

test("where the question itself cannot be answered, its error is told", async () => {
  const { at, ran } = stoppedHost({});
  const toy = at.definitions.get("toy");
  const postgres = { ...toy?.probes.postgres, askIf: { probe: "services", that: "services.active" } };
  const definitions = new Map([["toy", { ...toy, probes: { ...toy?.probes, postgres } }]]);
  const { yields } = await runProbe(node(), "postgres", { ...at, definitions } as ProbeDependencies, calm());
  expect(yields).toMatchObject({ result: "unknown", reason: expect.stringContaining('lacks "active"') });
  expect(ran()).toEqual(["status"]);
});

test("an agent's expressions read the node's host, the options and several probes", async () => {
  const says = (text: string) => ({ run: ["/bin/echo", text], format: "properties" });
  const probes = {
    one: says("n=1"),
    two: says("n=2"),
    broken: { run: ["/bin/false"], format: "json" },
    asked: {
      ...says("where={where}"),
      askIf: { probe: "one", that: 'one.n == "1" && two.n == "2"' },
      given: { where: { probe: "one", is: 'option.folder + "/" + node.host.split(".")[0]' } },
    },
    unasked: { ...says("n=3"), askIf: { probe: "one", that: 'one.n == "1" && broken.ok' } },
  };
  const options = { folder: { type: "path", default: "/data", why: "." } };
  const at = ports({ definitions: new Map([["toy", definition({ probes, options })]]), rehearsal: {} });
  expect((await runProbe(node(), "asked", at, calm())).yields).toEqual({
    result: "seen",
    value: { where: "/data/db-1" },
  });
  expect((await runProbe(node(), "unasked", at, calm())).yields).toMatchObject({
    notAsked: true,
    reason: expect.stringContaining("broken is unknown"),
  });
});

test("a resting probe does not run periodically but yields the definition's value, and runs on request", async () => {
  const rests = { probe: "processes", while: "size(processes.processes) == 0", is: '{"supervisor": "down"}' };
  const { at, ran } = stoppedHost({ rests });
  const onBeat = await runProbe(node(), "services", at, calm(), true);
  expect(onBeat.yields).toEqual({ result: "seen", value: { supervisor: "down" } });
  expect(ran()).toEqual([]);
  const asked = await runProbe(node(), "services", at, calm());
  expect(asked.yields).toEqual({ result: "seen", value: { supervisor: "down", services: [] } });
  expect(ran()).toEqual(["status"]);
});

test("a probe runs while it is unknown whether it may rest", async () => {
  const { at, ran } = stoppedHost({ rests: { probe: "processes", while: "processes.nothing", is: "{}" } });
  expect((await runProbe(node(), "services", at, calm(), true)).yields).toMatchObject({ result: "seen" });
  expect(ran()).toEqual(["status"]);
});

test("on an AtScale host where nothing runs, periodic probes run none of the vendor's programs", async () => {
  const sysroot = folder();
  const log = join(sysroot, "runs");
  const programs = ["bin/atscale_service_control", "current/bin/database/postgres_nodes"];
  for (const program of [...programs, "current/bin/database/pg_controldata"]) {
    const path = join(sysroot, "opt/atscale", program);
    mkdirSync(dirname(path), { recursive: true });
    script(path, `echo ${program} >>${log}`);
  }
  const at: ProbeDependencies = ports({ definitions: new Map([["atscale", atscale]]), rehearsal: { sysroot } });
  const engine = node({ product: "atscale", roles: ["engine"] });
  const onBeat = probeNames(atscale, engine).filter((name) => atscale.probes[name]?.beats !== false);
  expect(onBeat).toContain("postgres");
  for (const name of onBeat) await runProbe(engine, name, at, calm(), true);
  expect(existsSync(log) ? readFileSync(log, "utf8") : "").toBe("");
});

test.each([
  ["answers", { run: ["/bin/echo", '{"by": "shortcut"}'] }, "shortcut"],
  ["fails", { run: ["/bin/sh", "-c", `echo '{"by": "shortcut"}'; false`] }, "command"],
  ["prints nothing", { run: ["/bin/true"] }, "command"],
  ["is missing", { run: ["/no/such/program"] }, "command"],
  ["may not be asked", { run: ["/bin/echo", "{}"], askIf: { probe: "one", that: "one.number == 2" } }, "command"],
])("a probe runs its own command unless its shortcut yields a value: one that %s", async (_, shortcut, by) => {
  const { root, ran } = host('{"by": "command"}');
  const probes = {
    one: { run: ["/bin/echo", "1"], format: "number" },
    status: { run: [join(root, "status")], shortcut, format: "json", within: "5m" },
  };
  const at = ports({ definitions: new Map([["toy", definition({ probes })]]), rehearsal: {} });
  expect((await runProbe(node(), "status", at, calm())).yields).toEqual({ result: "seen", value: { by } });
  expect(ran()).toEqual(by === "command" ? ["status"] : []);
});
