import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { PsqlSessions, SESSION_MS } from "../../../agent/probes/psql-sessions.ts";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { definition, folder, isRunning, node, ports, script, until } from "./support.ts";

/** Its server's answer is the content of the socket. */
const PSQL = String.raw`cd "$(dirname "$0")"; echo $$ >>started
answer() { cat socket 2>/dev/null || { echo "psql: error: $1" >&2; exit 2; }; }
answer "no such socket"
[ "$3" = --file=- ] || exit 0
while read -r word rest; do case $word in
  select) while [ -e hangs ]; do sleep 0.1; done; answer "connection lost" ;;
  show) printf '{"n": %s}\n' "$rest" ;;
  '\echo') echo "$rest" ;;
esac; done`;

function createHost(within = "5m") {
  const root = folder();
  const over = new AbortController();
  onTestFinished(() => over.abort());
  let nowMs = 0;
  const slept = Promise.withResolvers<void>();
  const sessions = new PsqlSessions({ now: () => nowMs, wall: () => 0, sleep: () => slept.promise });
  const postgres = {
    run: [script(`${root}/psql`, PSQL), "select 1"],
    psqlSocket: `${root}/socket`,
    format: "json",
    within,
  };
  const work = { ...postgres, run: [`${root}/psql`, "show 7"] };
  const at = ports({
    definitions: new Map([["toy", definition({ probes: { postgres, work } })]]),
    rehearsal: {},
    sessions,
  });
  return {
    root,
    serve: (n: number) => writeFileSync(`${root}/socket`, `{"n": ${n}}\n`),
    look: async (onBeat = false, name = "postgres") => (await runProbe(node(), name, at, over.signal, onBeat)).yields,
    listStarted: () => readFileSync(`${root}/started`, "utf8").trim().split("\n"),
    age: () => {
      nowMs += SESSION_MS;
      slept.resolve();
    },
  };
}

test("one psql gives each look a new answer, and ends after some seconds", async () => {
  const { serve, look, listStarted, age } = createHost();
  for (const n of [1, 2, 3]) {
    serve(n);
    expect(await look()).toEqual({ result: "seen", value: { n } });
  }
  expect(listStarted()).toHaveLength(1);
  age();
  await until("psql ends", () => !listStarted().some(isRunning));
  expect(await look()).toEqual({ result: "seen", value: { n: 3 } });
});

test("probes that are requested together share one psql, and each gets its own answer", async () => {
  const { serve, look, listStarted } = createHost();
  serve(1);
  expect(await Promise.all([look(), look(false, "work")])).toMatchObject([{ value: { n: 1 } }, { value: { n: 7 } }]);
  expect(listStarted()).toHaveLength(1);
});

test("a periodic look leaves no connection", async () => {
  const { serve, look, listStarted } = createHost();
  serve(1);
  expect((await look(true)).result).toBe("seen");
  expect(listStarted().filter(isRunning)).toEqual([]);
});

test("a stopped server is reported by a new psql, and asked again as soon as its socket is back", async () => {
  const { root, serve, look, listStarted, age } = createHost();
  serve(1);
  await look();
  rmSync(`${root}/socket`);
  const failure = { result: "unknown", reason: expect.stringContaining("no such socket") };
  expect([await look(), await look()]).toMatchObject([failure, failure]);
  expect(listStarted()).toHaveLength(2);
  age();
  await look();
  expect(listStarted()).toHaveLength(3);
  serve(2);
  expect(await look()).toEqual({ result: "seen", value: { n: 2 } });
});

test("a new psql answers for a session that hangs", async () => {
  const { root, serve, look } = createHost("10s");
  serve(1);
  await look();
  writeFileSync(`${root}/hangs`, "");
  serve(2);
  expect(await look()).toEqual({ result: "seen", value: { n: 2 } });
});
