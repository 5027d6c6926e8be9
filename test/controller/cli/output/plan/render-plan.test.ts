import stringWidth from "string-width";
import { describe, expect, it } from "vitest";
import { summaryLines } from "../../../../../controller/cli/output/plan/plan-summary.ts";
import { nextSteps, renderPlan } from "../../../../../controller/cli/output/plan/render-plan.ts";
import { phaseOf, planOf } from "../../support/messages.ts";

const WIDE = { width: 120, colour: false, isWide: true };
const widest = (text: string) => Math.max(...text.split("\n").map((line) => stringWidth(line)));

const fullPlan = planOf({
  warnings: ["Until the next start, every query fails and Design Center is unavailable."],
  bindings: [
    {
      ...{ name: "leader", title: "Leader", node: "bi-02", standing: "seen", detail: "TL 3", ageMs: 1800 },
      by: ["bi-02", "bi-03"],
      rows: [
        { node: "bi-02", says: "leader running TL 3" },
        { node: "bi-03", says: "replica running TL 3 lag 0 MB" },
      ],
      about: "maintenance off",
    },
  ],
  nodes: [
    { node: "bi-01", host: "bi-01", roles: ["coordinator"], isNow: "up", evidence: "", ageMs: 900, bindings: [] },
    { node: "bi-02", host: "bi-02", roles: ["engine"], isNow: "up", evidence: "", ageMs: 1800, bindings: ["leader"] },
    { node: "bi-04", host: "bi-04", roles: ["query-engine"], isNow: "stopped", evidence: "", ageMs: 900, bindings: [] },
    {
      node: "bi-05",
      host: "bi-05",
      roles: ["query-engine"],
      isNow: "partial",
      evidence: "engine FATAL",
      ageMs: 900,
      bindings: [],
    },
  ],
  phases: [
    phaseOf({ name: "Roll call", action: "check-roll-call", nodes: ["bi-01", "bi-02", "bi-04", "bi-05"] }),
    phaseOf({
      nodes: ["bi-05"],
      already: ["bi-04"],
      does: [
        {
          node: "bi-05",
          argv: ["/opt/atscale/bin/atscale_stop"],
          runsOn: "",
          host: "",
          unread: [],
          readsAgain: false,
          user: "atscale",
          each: [],
        },
      ],
    }),
    phaseOf({
      name: "Leader",
      nodes: ["bi-02"],
      gate: { condition: "Postgres 10520 closed", why: "the leader goes last of the copies", source: "S5" },
    }),
  ],
});

describe("a plan's screen", () => {
  const screen = renderPlan(fullPlan, ["Plan 9f3a2c11. Nothing was executed."], WIDE);

  it("has each phase's node, state, command and gate in one line, numbered from the first that acts", () => {
    expect(screen).toMatch(/^1 +bi-05 +query-engine partial +atscale_stop +0 services, 0 processes, ports closed$/m);
    expect(screen).toMatch(/^2 +bi-02 +engine leader up +stop +Postgres 10520 closed$/m);
  });

  it.each([
    ["mark (edits grastate.dat)", ["/usr/bin/sed", "-i", "s/0/1/", "/var/lib/mysql/grastate.dat"]],
    ["mark (set.sh)", ["/bin/sh", "/opt/db/set.sh"]],
    ["mark", ["curl", "http://localhost/set"]],
  ])("names a step %s, not after the utility that it runs", (name, argv) => {
    const phase = phaseOf({
      action: "mark",
      nodes: ["bi-01"],
      does: [{ node: "bi-01", argv, runsOn: "", host: "", unread: [], readsAgain: false, user: "", each: [] }],
    });
    expect(renderPlan({ ...fullPlan, phases: [phase] }, [], WIDE)).toContain(`coordinator up  ${name}`);
  });

  it("lists a node that is already in its goal state without a command", () => {
    expect(screen).toMatch(/^ +bi-04 +query-engine stopped +- +nothing: already done$/m);
  });

  it("has the warnings, who leads and how that is known, the reasons, the deadlines, and notes about a node", () => {
    expect(screen).toContain("!  Until the next start");
    expect(screen.replaceAll(/\s+/g, " ")).toContain(
      "Leader bi-02 TL 3 · bi-03 replica running TL 3 lag 0 MB · maintenance off · bi-02 and bi-03 agree (checked 1.8 s ago)",
    );
    expect(screen).toContain("the leader goes last of the copies");
    expect(screen).toContain("Step timeout: 10 min");
    expect(screen).toContain("bi-05 is only partly up: engine FATAL");
    expect(screen).toContain("oldest check 1.8 s");
  });

  it("numbers phases that only wait together with those that act, without gaps", () => {
    const gate = phaseOf({ name: "Recovered", action: "check-recovered", nodes: ["bi-01", "bi-02"], part: "start" });
    const phases = fullPlan.phases.flatMap((phase) => [phase, gate]);
    const text = renderPlan({ ...fullPlan, phases }, [], WIDE);
    const numbers = [...text.matchAll(/^(\d+) +(?:bi-|\d+ nodes)/gm)].map(([, number]) => Number(number));
    expect(numbers).toEqual([1, 2, 3, 4, 5]);
    expect(text).toMatch(/^3 +2 nodes +waits +/m);
  });

  it("is repeated in one sentence with its main warning, for the line above the question", () => {
    const [summary, warning] = summaryLines(fullPlan, { width: 200, colour: false });
    expect(summary).toBe(
      "STOP bi-prod, 2 nodes: Query engines (bi-05), Leader (bi-02). There is no time estimate yet, because Muster has not timed every step here.",
    );
    expect(warning).toMatch(/^! {2}Until the next start, every query fails/);
  });

  it("shows a statement as the vendor writes it, with the databases that it is for", () => {
    const argv = ["/usr/bin/memsqlctl", "query", "--json", "-e", "SNAPSHOT DATABASE `{database}`"];
    const does = [
      { node: "bi-02", argv, runsOn: "", host: "", unread: [], readsAgain: false, user: "memsql", each: ["sales"] },
    ];
    const text = renderPlan({ ...fullPlan, phases: [phaseOf({ nodes: ["bi-02"], does })] }, [], WIDE);
    expect(text).toMatch(/^1 +bi-02 .* SNAPSHOT DATABASE sales +/m);
  });

  it("says of every refusal what passes it and which flag overrides it", () => {
    const refused = [
      {
        rule: "replica-lag",
        message: "bi-03 is 2310 MB behind, limit 16 MB",
        passesWhen: "it is at or under the limit",
        override: "--override replica-lag:bi-03",
        risk: "",
        accepts: "",
      },
      {
        rule: "agent-silent",
        message: "bi-05 is silent",
        passesWhen: "its agent answers",
        override: "",
        risk: "",
        accepts: "",
      },
    ];
    const text = renderPlan({ ...fullPlan, refused }, [], WIDE);
    expect(text).toContain("REFUSED by 2 rules");
    expect(text).toContain("Passes when it is at or under the limit.");
    expect(text).toContain("add --override replica-lag:bi-03, which is recorded with your name.");
    expect(text).toContain("\n    This cannot be overridden.");
  });

  it("ends a rule's sentence with one full stop, and names no runbook if there is nothing to do", () => {
    const message = "there is no roll: use restart.";
    const refused = [
      { rule: "no-procedure", message, passesWhen: "the vendor publishes one", override: "", risk: "", accepts: "" },
    ];
    const plan = { ...fullPlan, refused };
    expect(renderPlan(plan, [], WIDE)).toContain("no-procedure  There is no roll: use restart.\n    Passes when");
    const none = { overrides: [], without: [], leader: null };
    expect(nextSteps(plan, none).join("\n")).toContain("by hand");
    expect(nextSteps({ ...plan, phases: [] }, none)).toEqual(["", `Plan ${plan.id}. Nothing was executed.`]);
  });

  it.each([40, 80])("fits into %i columns without losing text", (width) => {
    const narrow = renderPlan(fullPlan, [], { width, colour: false, isWide: true });
    expect(widest(narrow)).toBeLessThanOrEqual(width);
    const words = (text: string) => new Set(text.split(/[\s]+/));
    const shown = words(narrow);
    for (const word of ["atscale_stop", "bi-04", "partial", "FATAL.", "copies"]) expect(shown).toContain(word);
  });
});
