/** The parts of AtScale's clauses: states in which one part alone decides. e1 leads, and e2 follows. */
import { atscaleScene } from "../../simulation/cases/scenes.ts";
import { leader, replica, service } from "../../support/atscale-sight.ts";
import { POSTGRES, SILENT, STOPPED, withReplica, withServices } from "./atscale-changes.ts";
import type { Change } from "./judge-case.ts";
import { FAULT, testVariants } from "./test-cases.ts";

const only = (...services: ReturnType<typeof service>[]): Change => ({ services: { supervisor: "up", services } });
const left = (...processes: object[]): Change => ({ ...STOPPED, processes: { processes } });
const unlisted = (services: string): Change => ({ services: undefined, node: { failed: { services } } });
const YOUNG = service("engine", "RUNNING", "pid 7, uptime 0:00:10");
const RAN_BEFORE = { baseline: { services: ["agent", "engine"] } };
const FATAL_MODELER = withServices(service("modeler", "FATAL", "Exited too quickly"));
const asStandbyLeader = (state: string): Change => ({
  postgres: { members: [{ ...leader("e1"), role: "standby_leader", state }, replica("e2")] },
  receiver: { copy: { recovery: true, receiver: null } },
});
const OWN_DATABASE_HOST = { declared: { q2: { roles: ["database"] } } };
const UNRECOGNISED = "gives an unrecognised answer to";
const NO_LISTING = { postgres: undefined };
const besideUnlisted = (e1: Change): Change => ({ ...STOPPED, peers: { e1: { ...NO_LISTING, ...e1 } } });
const ONLY_RUNNING_SHOWS = "unknown: e2 cannot be checked: only a running Patroni shows maintenance mode";
const LAGGING = withReplica({ lagMb: 4096 });
const NO_CONFIG = { config: { sha256: null } };
const EMPTY = { stored: { data: { path: "/data/db", present: false, mountedByStart: false } } };

await testVariants("atscale", atscaleScene(), {
  "conditions.stopped": [
    ["e1", { ...STOPPED, ...only(service("engine", "STOPPED"), service("agent", "FATAL")) }, "yes."],
    ["e1", { ...left(POSTGRES), ...only(service("database", "STOPPED")) }, "no: 1 process left"],
    ["e1", left(POSTGRES, { pid: 8, name: "patroni" }), "no: 2 processes left"],
    ["e1", left({ ...POSTGRES, contains: { backgroundWriter: false } }), "no: 1 process left"],
    ["e1", left({ ...POSTGRES, name: "postmaster" }), "hopeless: Patroni has exited and Postgres still runs"],
  ],
  "conditions.stopping": [
    ["e1", unlisted("Fault 6: SHUTDOWN_STATE"), "yes."],
    ["e1", unlisted("timed out"), "unknown"],
    ["e1", left({ ...POSTGRES, contains: { backgroundWriter: false } }), "yes."],
    ["e1", left(POSTGRES), "no"],
    ["e1", left({ pid: 8, name: "java" }), "no"],
    ["e1", left(), "no"],
  ],
  "conditions.starting": [["e1", withServices(YOUNG, service("agent", "EXITED")), "no"]],
  "conditions.coming-up": [
    ["e1", withServices(service("engine", "STARTING")), "yes."],
    ["e1", only(), "no"],
    ["e1", withServices(service("engine", "STOPPED")), "no"],
    ["e1", only(service("agent"), service("virtualization_worker", "STOPPED")), "yes."],
    ["e1", only(service("agent"), service("virtualization_worker", "EXITED")), "no"],
    ["e1", { ...RAN_BEFORE, ...withServices(service("modeler", "STOPPED")) }, "yes."],
    ["e1", { ...RAN_BEFORE, ...withServices(service("engine", "STOPPED")) }, "no"],
  ],
  "conditions.up": [
    ["e1", {}, "yes."],
    ["q1", only(), "no: supervisord does not answer"],
    ["q1", { ...only(service("agent")), declared: { q1: { roles: ["spare"] } } }, "yes."],
    [
      "e1",
      { baseline: { services: ["agent"] }, ...withServices(service("engine", "STOPPED")) },
      "no: a service that its role needs is not RUNNING",
    ],
    ["q1", { ping: { status: 503, body: "OK" } }, "no: no OK from /ping"],
    ["q1", { ping: { status: 200, body: "Starting" } }, "no: no OK from /ping"],
    ["e1", { "design-center": SILENT }, "yes, but not checked: Design Center does not listen on port 10500"],
    [
      "e1",
      { "design-center": { status: 404 } },
      `yes, but not checked: Design Center ${UNRECOGNISED} /ping (HTTP 404)`,
    ],
    ["e1", { "design-center": { body: "Log in" } }, `yes, but not checked: Design Center ${UNRECOGNISED} /ping`],
    ["e1", { authentication: SILENT }, "yes, but not checked: the authentication service does not listen"],
    ["e1", { authentication: { status: 503 } }, "no: the authentication service answers /health with HTTP 503"],
    ["e1", { authentication: { json: null } }, `yes, but not checked: the authentication service ${UNRECOGNISED}`],
    [
      "e1",
      { authentication: { json: { status: undefined } } },
      `yes, but not checked: the authentication service ${UNRECOGNISED}`,
    ],
    ["e1", { option: { authenticationPort: 10503 }, baseline: { design: 10500, authentication: 10503 } }, "yes."],
    ["e1", { "design-center": SILENT, authentication: SILENT, baseline: { design: 1, authentication: 1 } }, "yes, but"],
    ["e2", { ...OWN_DATABASE_HOST, ...NO_LISTING, receiver: { copy: { receiver: null } } }, "yes."],
    ["e1", asStandbyLeader("in archive recovery"), "yes."],
    ["e2", withReplica({ state: "starting" }), "no: Postgres is a replica (starting)"],
    ["e2", withReplica({ state: "stopped" }), "no: Postgres is a replica (stopped)"],
    ["e2", withReplica({ lagMb: null }), "no: Postgres is a replica (streaming), but its lag is not within 16 MB"],
    [
      "e2",
      { postgres: { members: [leader("e1"), replica("e2")].map((member) => ({ ...member, timeline: null })) } },
      "no: Postgres is a replica (streaming), but not on the timeline of a leader",
    ],
    ["e2", { postgres: { paused: true } }, "yes."],
    [
      "e2",
      { receiver: { copy: { receiver: "hidden" } } },
      "unknown: postgres lacks the right to see whether Postgres replicates",
    ],
    ["e1", { ...FATAL_MODELER, baseline: { services: ["modeler"] } }, "hopeless: modeler FATAL"],
    ["e1", { ...FATAL_MODELER, ...RAN_BEFORE }, "yes."],
  ],
  "conditions.undrained": [["q1", { balancer: { state: "joining" } }, "unknown: the load balancer says joining"]],

  "rules.one-role": [["q1", {}, "yes."]],
  "rules.coordinator-engine": [
    ["c1", OWN_DATABASE_HOST, "yes."],
    ["c1", { declared: { c1: { roles: ["coordinator", "engine", "database"] } } }, "yes."],
  ],
  "rules.still-leads": [
    [
      "e1",
      {
        option: { leaderless: true },
        ports: {
          ports: [
            { port: 10500, state: "closed" },
            { port: 10520, state: "open" },
          ],
        },
      },
      "no: e1 may still take writes",
    ],
  ],
  "rules.paused": [
    [
      "e1",
      NO_LISTING,
      "unknown: e1 cannot be checked: e1 was not checked (postgres). Passes when postgres_nodes answers on the Leader's host",
    ],
  ],
  "rules.paused-start": [
    ["e2", besideUnlisted({}), "unknown: e2 cannot be checked: Patroni runs on another node"],
    ["e2", besideUnlisted(withServices(service("database", "STOPPED"))), ONLY_RUNNING_SHOWS],
    ["e2", besideUnlisted({ services: undefined }), ONLY_RUNNING_SHOWS],
  ],
  "rules.replica-lag": [
    ["e2", { ...LAGGING, ...withServices(service("database", "STOPPED"), service("engine", "STOPPED")) }, "yes."],
    ["e2", { ...LAGGING, ...withServices(service("database", "STOPPED")) }, "no: e2 is 4096 MB behind"],
    ["e2", { ...LAGGING, ...withServices(service("engine", "STOPPED")) }, "no: e2 is 4096 MB behind"],
  ],
  "rules.config-differs": [
    ["e1", NO_CONFIG, "no: e1 and c1: conf/atscale.yaml differs"],
    ["e1", { peers: { c1: NO_CONFIG, e2: NO_CONFIG, q1: NO_CONFIG, q2: NO_CONFIG } }, "no: e1 and c1"],
    [
      "e1",
      { ...NO_CONFIG, peers: { c1: NO_CONFIG, e2: NO_CONFIG, q1: NO_CONFIG, q2: { config: undefined } } },
      "unknown: c1 cannot be checked: conf/atscale.yaml was found on no host",
    ],
  ],
  "rules.role-mismatch": [
    ["e1", STOPPED, "unknown: e1 cannot be checked: a stopped node lists no services"],
    ["q1", { declared: { q1: { roles: ["spare"] } } }, "yes."],
  ],
  "rules.data-missing": [
    ["e1", { ...STOPPED, ...EMPTY, peers: { e2: EMPTY } }, "yes."],
    ["e1", { ...STOPPED, ...EMPTY, peers: { e2: { stored: { data: { present: true } } } } }, "no: e1 has no data"],
  ],

  "checks.files-usable": [["e1", { volume: FAULT, controldata: { systemId: "" } }, "yes."]],
  "checks.archiver-ends checks.archive-current": [
    ["e1", { ...left({ ...POSTGRES, contains: { archiver: false } }), archiver: undefined }, "yes."],
    ["e1", { ...left({ ...POSTGRES, name: "less" }), archiver: undefined }, "yes."],
  ],
});
