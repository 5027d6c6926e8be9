/** Two people at two terminals: Ann wants to stop a cluster that needs a second person, and Bob answers. */
import { beforeEach, expect, it } from "vitest";
import { needSecondPerson } from "../../api/second-person.ts";
import { servedEach } from "../../api/served.ts";
import { json, muster, musterBy, started } from "../support/run-cli.ts";

const at = servedEach();
beforeEach(() => needSecondPerson(at.office));

const here = () => ["--controller", at.served.address];
const approvals = async () => json((await muster(["approvals", "-o", "json", ...here()])).stdout).approvals;

/** Ann's terminal, once it says which command approves. */
async function annStops() {
  const child = started(["stop", "bi-prod", "--yes", "--reason", "kernel update", ...here()]);
  let seen = "";
  child.stdout?.on("data", (chunk: Buffer) => {
    seen += chunk.toString();
  });
  await expect.poll(() => seen, { timeout: 60_000 }).toMatch(/A second person must approve[\s\S]*Ctrl-C/);
  const id = /^ +muster approve (\w+)$/m.exec(seen)?.[1] ?? "";
  return { child, id };
}

it("a stop waits for somebody else, whose approval starts it, and the first terminal follows it", async () => {
  const { child, id } = await annStops();
  expect(await approvals()).toMatchObject([{ id, state: "waiting", reason: "kernel update" }]);
  const own = await muster(["approve", id, "--yes", ...here()]);
  expect(own).toMatchObject({ exit: 3, stderr: expect.stringContaining("somebody else must approve it") });
  expect(at.office.started).toEqual([]);
  const other = await musterBy("bob", ["approve", "bi-prod", "--yes", ...here()]);
  expect(other.stdout).toContain("muster watch bi-prod.42");
  expect(other.exit).toBe(0);
  expect(at.office.started).toMatchObject([{ who: expect.stringMatching(/^ann@/), pin: id }]);
  at.office.happen("bi-prod.42", { type: "run-ended", how: "done", verdict: "SAFE TO POWER OFF" });
  const { exitCode, stdout } = await child;
  expect(stdout).toMatch(/^bob@\S+ has approved it: bi-prod\.42\.[\s\S]*SAFE TO POWER OFF/m);
  expect(exitCode).toBe(0);
});

it("a declined stop ends the first terminal with 3 and the reason, and starts nothing", async () => {
  const { child, id } = await annStops();
  expect((await musterBy("bob", ["decline", id, "--reason", "month's end", ...here()])).exit).toBe(0);
  const { exitCode, stderr } = await child;
  expect(stderr).toMatch(/has declined it: "month's end"\. Nothing was executed\./);
  expect(exitCode).toBe(3);
  expect(at.office.started).toEqual([]);
});

it("Ctrl-C leaves the request pending", async () => {
  const { child, id } = await annStops();
  child.kill("SIGINT");
  const { exitCode, stdout } = await child;
  expect(stdout).toContain("it still waits for a second person");
  expect(exitCode).toBe(130);
  expect(await approvals()).toMatchObject([{ id, state: "waiting" }]);
});
