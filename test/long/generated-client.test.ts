/** A program with a client generated from /openapi.json compiles under `tsc --strict`, and works with a real controller. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { generateApi } from "swagger-typescript-api";
import { expect, onTestFinished, test } from "vitest";
import { ask, cookieOf } from "../support/http-client.ts";
import { rehearsed } from "../support/rehearsed.ts";

const ETCD = readFileSync(new URL("../../docs/examples/etcd-lab.yaml", import.meta.url), "utf8");

/** Plans and starts as docs/reference.md says. A busy machine may briefly cause a refusal. */
const PROGRAM = `
import { Api, type Run } from "./api.ts";

export async function startPatch(baseUrl: string, headers: Record<string, string>): Promise<string> {
  const { v1 } = new Api({ baseUrl, baseApiParams: { headers } });
  const asked = { clusters: ["etcd-lab"], verb: "patch", options: { hosts: ["etcd-2"] } };
  const { data: plan } = await v1.planOrder({ ...asked, waitSeconds: 30 });
  return (await v1.startOrder({ ...asked, plan: plan.id })).data.id;
}

export async function startStop(baseUrl: string, headers: Record<string, string>): Promise<Run> {
  const { v1 } = new Api({ baseUrl, baseApiParams: { headers } });
  const { data: plan } = await v1.makePlan("etcd-lab", { verb: "stop" });
  const { data: run } = await v1.startRun("etcd-lab", { verb: "stop", plan: plan.id, reason: "kernel update" });
  // @ts-expect-error: there is no such state.
  if (run.state === "finished") throw new Error("finished");
  return run;
}
`;

interface Streamed {
  readonly id?: number;
  readonly event: string;
  readonly data: { type: string; says: string; state: string; n: number; steps: { state: string }[] };
}

test("a generated client starts an order, which is followed to its end, and then a run", {
  timeout: 600_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "muster-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  await using scene = await rehearsed({ text: ETCD, speed: 10 });
  const [url = "", link] = (await scene.call<{ link: string }>("openConsole", { who: "ann" })).link.split("/#link=");
  const login = await ask(`${url}/v1/session`, { method: "POST", headers: { origin: url }, body: { link } });
  const headers = { origin: url, cookie: cookieOf(login) };

  const { body: spec } = await ask(`${url}/openapi.json`);
  const { schemas } = structuredClone(spec).components;
  await generateApi({ spec, output: folder, fileName: "api.ts", enumStyle: "union", silent: true });
  writeFileSync(join(folder, "program.ts"), PROGRAM);
  writeFileSync(join(folder, "package.json"), '{"type": "module"}');
  const flags = "--strict --noEmit --ignoreConfig --allowImportingTsExtensions --target esnext --module nodenext";
  await execa("tsc", [...flags.split(" "), join(folder, "program.ts")], { preferLocal: true });
  const program = await import(join(folder, "program.ts"));

  const follow = async (path: string): Promise<Streamed[]> => {
    const { text } = await ask(`${url}${path}`, { headers: { ...headers, accept: "application/x-ndjson" } });
    return text.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  };
  const listEntries = (events: readonly Streamed[]) => events.filter(({ event }) => event === "entry");
  const order = await program.startPatch(url, headers);
  const live = await follow(`/v1/orders/${order}/events`);
  expect(live.at(-1)).toMatchObject({ event: "end", data: { id: order, state: "done" } });
  const states = live.filter(({ event }) => event === "order").map(({ data }) => data);
  expect(states[0]?.state).toBe("running");
  const ofSteps = states.flatMap(({ steps }) => steps.map(({ state }) => state));
  expect(schemas.OrderStep.properties.state.enum).toEqual(expect.arrayContaining(ofSteps));

  // A command is sent again when it ends, so only the last word about each counts.
  const newest = new Map(listEntries(live).map(({ data }) => [data.n || data.says, data.says]));
  const { body: log } = await ask<{ entries: { says: string }[] }>(`${url}/v1/runs/${order}/log`, { headers });
  expect([...newest.values()].sort()).toEqual(log.entries.map(({ says }) => says).sort());

  const whole = listEntries(await follow(`/v1/runs/${order}/events`)).filter(({ data }) => data.n > 0);
  expect(whole.length).toBeGreaterThan(3);
  for (const [i, { id }] of whole.entries()) {
    if (id === undefined) continue;
    const resumed = listEntries(await follow(`/v1/orders/${order}/events?after=${id}`));
    expect(resumed.filter(({ data }) => data.n > 0)).toEqual(whole.slice(i + 1));
  }

  const run = await program.startStop(url, headers);
  expect(Object.keys(run).sort()).toEqual(schemas.Run.required.toSorted());
  expect((await follow(`/v1/runs/${run.id}/events`)).at(-1)).toMatchObject({ event: "end", data: { state: "done" } });
  expect((await scene.stage.judge()).harm).toEqual([]);
});
