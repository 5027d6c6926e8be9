/** Walks the table of options by verb, through the API of a controller with a simulated SingleStore or Ocient. */
import { expect, test } from "vitest";
import { OPTION_ROWS, type OptionName } from "../../../shared/plan-options.ts";
import { findEffect, VERBS } from "../../../shared/verbs.ts";
import { openDrifting } from "../../simulation/drift/play-drift.ts";
import { writeCluster } from "../../simulation/products/model.ts";

const FOR_ORDERS = ["powerOff", "powerOn", "keepOn", "wholeSite", "withinSeconds", "inWindow"];
/** What only repeats the request, or follows from the time. */
const ECHOES = /^(id|pin|options|command|commands|next|.*Ms)$/;

const listValues = (node: string): Partial<Record<OptionName, unknown>> => ({
  overrides: ["window"],
  without: [node],
  leader: node,
  keepOn: [node],
  job: "kernel",
  hosts: [node],
  reboot: "always",
  outage: ["db"],
  parallel: 1,
  withinSeconds: 60,
  nodes: [node],
  soak: "7m",
  siteChecks: ["shop"],
});

const CLOSED = 'windows: { zone: UTC, open: ["Sat 03:17 for 1m"] }';
/** Their effect needs a state that this cluster is not in, such as an unknown leader or unrelated hosts. They must be accepted. */
const DEPENDS_ON_STATE = /^(leader|parallel|job) |^overrides (start|return)|^(canary|noCanary) (roll|patch)/;

test.for(Object.keys(VERBS))("each option of %s changes its plan, warns, or is refused", async (verb) => {
  const [product, node, host] =
    verb === "quiesce" ? (["ocient", "f1", "f2"] as const) : (["singlestore", "l1", "l2"] as const);
  const { session, exits, pass, apply, world } = await openDrifting(product);
  await pass(10_000);
  if (verb === "start") await exits(0, "stop db --yes");
  if (verb === "return") await exits(0, `host drain ${host} --yes`);
  const isOfHost = verb === "drain" || verb === "return";
  const plan = async (name: OptionName, some: object) => {
    const options = {
      ...(isOfHost && { hosts: [host] }),
      ...(verb === "quiesce" && { nodes: [host] }),
      ...(name === "keepOn" && verb === "stop" && { powerOff: true }),
      ...(name === "wholeSite" && (verb === "start" ? { powerOn: true } : { powerOff: true })),
      ...some,
    };
    const answer =
      isOfHost || verb === "patch" || FOR_ORDERS.includes(name)
        ? session.call("PlanOrder", { verb, clusters: isOfHost ? [] : ["db"], options })
        : session.call("MakePlan", { verb, cluster: "db", options });
    return await answer.then(
      (found) => JSON.stringify(found, (key, value) => (ECHOES.test(key) ? undefined : value)),
      (error) => `error: ${error.message}`,
    );
  };
  const file = writeCluster("db", product, world.layout);
  // The second cluster that `wholeSite` needs would disturb the others, so it comes last.
  for (const name of [...OPTION_ROWS.map(([one]) => one).filter((one) => one !== "wholeSite"), "wholeSite" as const]) {
    await apply(name === "overrides" || name === "inWindow" ? `${file}\n${CLOSED}\n` : file);
    if (name === "wholeSite")
      await apply(
        writeCluster(
          "other",
          product,
          Object.fromEntries(Object.entries(world.layout).map(([one, roles]) => [`x${one}`, roles])),
        ),
      );
    const changed = await plan(name, { [name]: listValues(node)[name] ?? true });
    const effect = findEffect(name, verb);
    const isRefused = /^error|"refused":\[\{/.test(changed);
    expect.soft(changed.includes("has no effect"), `${name} warns`).toBe(effect === "no-effect");
    if (effect === "refused") expect.soft(isRefused, `${name} is refused`).toBe(true);
    if (effect !== "honoured") continue;
    if (DEPENDS_ON_STATE.test(`${name} ${verb}`)) expect.soft(changed, name).not.toMatch(/^error/);
    else expect.soft(changed !== (await plan(name, {})), `${name} changes the plan`).toBe(true);
  }
});
