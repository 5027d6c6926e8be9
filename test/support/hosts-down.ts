/** Definitions and probe values for the tests and the benchmark of ok-to-stop. */
import { readDefinition } from "../../shared/definition/load-definition.ts";
import type { Definition } from "../../shared/definition/schema.ts";

export const FLOOR = "enough: majority, self: down";
export const OTHERS = "enough: all, self: out";

/** A user's definition of a systemd service, whose roll has these requirements. Their names are lower-cased. */
export function defineService(requirements: Readonly<Record<string, string>>): Definition {
  const written = Object.entries(requirements).map(
    ([name, count]) => `${name.toLowerCase()}: { of: all, show: up, ${count}, says: enough, passesWhen: more are up }`,
  );
  return readDefinition(
    "service.yaml",
    `
product: service
title: Service
source: a test
roles: { member: { title: Member } }
actions:
  start: { run: [/bin/systemctl, start, service], goal: up }
  stop: { run: [/bin/systemctl, stop, service], goal: stopped }
probes: { unit: { unit: service }, ports: { tcp: ["80"] } }
conditions:
  up:
    says: up
    all:
      - { that: unit.active == "active" && unit.mainPid > 0, says: '"pid " + string(int(unit.mainPid))', else: unit.active }
      - { that: 'ports.ports.all(p, p.state == "open")', else: '"port closed"' }
  stopped: { says: stopped, all: [{ that: unit.active == "inactive" }] }
standing: { up: up, stopped: stopped }
requirements: { ${written.join(", ")} }
procedures:
  roll:
    each: { on: all }
    phases:
      - { phase: Stop, on: all, do: stop, requires: [${Object.keys(requirements).join().toLowerCase()}], why: a test }
      - { phase: Start, on: all, do: start, why: a test }
`,
  );
}

export const observeService = (active: string, pid = 7): object => ({
  unit: { loaded: "loaded", active, sub: "running", mainPid: active === "inactive" ? 0 : pid },
  ports: { ports: [{ port: 80, state: active === "active" ? "open" : "closed" }] },
});

/** The first member leads and the others stream, unless their rows say otherwise. */
export function observePatroni(rows: readonly { readonly name: string }[], settings: object = {}): object[] {
  const members = rows.map((row, i) => ({
    ...(i === 0 ? { role: "leader", state: "running" } : { role: "replica", state: "streaming", lag: 0 }),
    timeline: 5,
    ...row,
  }));
  const copies = members.slice(1).map(({ name }) => ({ name, behind: 0 }));
  return members.map((_, i) => ({
    ...observeService("active"),
    patroni: { status: 200, json: { state: "running", role: i === 0 ? "primary" : "replica" } },
    cluster: { status: 200, json: { members: structuredClone(members) } },
    settings: { status: 200, json: settings },
    postgres: { recovery: i > 0, receiving: i > 0, copies },
  }));
}
