/**
 * Which member a stopped Galera cluster starts with, from what each has on its disk: `furthest` needs no code for it. After a clean stop
 * grastate.dat tells; after a crash it says -1, and the server's own recovery does.
 */
import { expect, test } from "vitest";
import { plan } from "../../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../../../shared/cluster/load-cluster.ts";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import { readFields } from "../../../../../shared/parsers/fields.ts";
import { sightOf, Unseen } from "../../../../support/atscale-sight.ts";
import { options, orderOf, rules } from "../planned.ts";

const DEFINITION = `
product: toy-galera
title: Galera
source: a test
roles: { member: { min: 1, title: Member } }
probes:
  unit: { unit: mariadb }
  wsrep: { sql: { port: "3306", user: root, ask: { status: SHOW GLOBAL STATUS } } }
  saved: { run: [/usr/bin/cat, /var/lib/mysql/grastate.dat], format: fields }
  recovered: { askIf: { probe: saved, that: saved.seqno == "-1" }, run: [/usr/bin/galera_recovery], format: properties }
values:
  position: 'saved.seqno != "-1" ? double(saved.seqno) : double(recovered["--wsrep_start_position"].split(":")[1])'
actions:
  start: { run: [/bin/true], goal: up }
  stop: { run: [/bin/true], goal: stopped }
conditions:
  up: { says: up, all: [{ that: unit.active == "active" }] }
  stopped: { says: stopped, all: [{ that: unit.active == "inactive" }] }
bindings:
  first:
    title: First
    among: [member]
    probe: wsrep
    rows: wsrep.status
    match: [address]
    is: "true"
    furthest:
      of: saved.uuid
      by: '[@position, saved.safe_to_bootstrap == "1" ? 1.0 : 0.0]'
      says: '"seqno " + string(int(@position))'
procedures:
  start:
    phases:
      - { phase: Bootstrap, on: { is: first }, do: start, why: "." }
      - { phase: Join, on: { isNot: first }, do: start, why: "." }
  stop: { refused: no }
`;
const definition = readDefinition("toy.yaml", DEFINITION);
const { cluster } = readCluster(
  "c.yaml",
  "cluster: shop\nproduct: toy-galera\nnodes: { n1: { roles: [member] }, n2: { roles: [member] }, n3: { roles: [member] } }",
  new Map([["toy-galera", definition]]),
);

/** A member that is down. `recovered`: how far its data came, if grastate.dat does not say. */
function disk(seqno: number, safe: 0 | 1 = 0, recovered: number | null = null) {
  const saved = readFields({
    ...{ exit: 0, stderr: "" },
    stdout: `# GALERA saved state\nversion: 2.1\nuuid:    1f3d5a7c\nseqno:   ${seqno}\nsafe_to_bootstrap: ${safe}\n`,
  });
  const down = { loaded: "loaded", active: "inactive", sub: "dead", mainPid: 0 };
  const actions = Object.fromEntries(["start", "stop"].map((name) => [name, { ok: true, reason: "", argv: [] }]));
  return {
    "roll-call": { digest: definition.digest, runner: "systemd", user: { name: null, exists: true }, actions },
    unit: down,
    wsrep: new Unseen("nothing listens", "unknown"),
    saved: saved.ok ? saved.value : {},
    recovered:
      recovered === null
        ? new Unseen("not asked in the state that saved shows", "unknown")
        : { "--wsrep_start_position": `1f3d5a7c:${recovered}` },
  };
}

const started = (world: Record<string, ReturnType<typeof disk>>, leader: string | null = null) =>
  plan({
    ...{ cluster, definition, verb: "start", probing: "live", clusterRecord: EMPTY_CLUSTER_RECORD },
    ...{ readObservation: sightOf(world), options: options({ leader }) },
  });

test("after a clean stop, the member that left last", () => {
  const made = started({ n1: disk(100), n2: disk(120, 1), n3: disk(110) });
  expect(rules(made)).toEqual([]);
  expect(orderOf(made)).toEqual(["start: Bootstrap: n2", "start: Join: n1, n3"]);
});

test("of equal members, the one that is marked safe to bootstrap", () => {
  const made = started({ n1: disk(120), n2: disk(120), n3: disk(120, 1) });
  expect(orderOf(made)[0]).toBe("start: Bootstrap: n3");
});

test("after a crash, the one whose recovery came furthest, whatever another's mark says", () => {
  const made = started({ n1: disk(-1, 0, 130), n2: disk(120, 1), n3: disk(-1, 0, 129) });
  expect(rules(made)).toEqual([]);
  expect(orderOf(made)[0]).toBe("start: Bootstrap: n1");
});

test("nobody is advised who may be behind: one unreadable member leaves the decision to a person", () => {
  const [refused] = started({ n1: disk(-1), n2: disk(120, 1), n3: disk(110) }).refused;
  expect(refused).toMatchObject({ rule: "first-unknown", override: "--leader NODE" });
  const behind = started({ n1: disk(130, 1), n2: disk(120), n3: disk(110) }, "n2").refused;
  expect(behind).toMatchObject([{ rule: "first-behind", passesWhen: "the newest copy is named: --leader n1" }]);
});
