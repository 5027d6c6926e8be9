/** A command gets its secret, and nobody else does: judged by what real processes saw and by the files that the agent wrote. */
import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { appendFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readMasked } from "../../../agent/commands/execution/masked-output.ts";
import { Output } from "../../../agent/commands/execution/output.ts";
import { optionsHere } from "../../../agent/options-here.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import { definition, folder, node, script } from "../probes/support.ts";
import { openAgent } from "../support/local-agent.ts";

const OPTIONS = {
  passwordFile: { type: "path", default: "", decidedBy: "host", why: "." },
  tool: { type: "path", default: "/bin/true", why: "." },
  port: { type: "port", default: 2379, why: "." },
};
const SECRETS = { TOY_LOGIN: "{passwordFile}" };

test.each([{}, { login: true }, ...(process.getuid?.() === 0 ? [{ user: "nobody" }] : [])])("as %j", async (who) => {
  const root = folder();
  const unique = randomUUID();
  const secret = `a $b 'c' ${unique}`;
  writeFileSync(`${root}/secret`, `${secret}\r\n`, { mode: 0o600 });
  const tool = script(
    `${root}/tool`,
    `printf %s "$TOY_LOGIN" | sha256sum; echo "got $TOY_LOGIN, $MODE"; printenv UNSET || echo unset
    printf %s "$TOY_LOGIN" | grep -qsFf - /proc/[0-9]*/cmdline || echo in no argv`,
  );
  const command = {
    run: ["/bin/bash", tool],
    env: { MODE: "{port}", UNSET: "{passwordFile}" },
    secrets: { TOY_LOGIN: `${root}/secret` },
    ...who,
  };
  const agent = await openAgent(
    `${root}/state`,
    definition({ options: OPTIONS, actions: { tell: command }, probes: { tell: { ...command, format: "text" } } }),
  );
  await agent.execute("tell");
  for (const output of [await agent.readOutput("tell"), JSON.stringify(await agent.probe("tell"))]) {
    expect(output).toContain(createHash("sha256").update(secret).digest("hex"));
    expect(output).toMatch(/got \*+, 2379.*unset.*in no argv/s);
    expect(output).not.toContain(unique);
  }
  expect(spawnSync("grep", ["-r", unique, `${root}/state/ledger`]).status).toBe(1);
});

test("without its secret a command is refused, and the roll call says so beforehand", async () => {
  const tell = { run: ["/bin/true"], secrets: { TOY_LOGIN: "/no/such" } };
  const agent = await openAgent(folder(), definition({ actions: { tell } }));
  const reason = expect.stringContaining("/no/such");
  expect(await agent.probe("roll-call")).toMatchObject({
    yields: { value: { actions: { tell: { ok: false, reason } } } },
  });
  expect((await agent.execute("tell")).is).toMatchObject({ outcome: "refused", reason });
});

test("a secret is masked although it is written and read byte by byte", () => {
  const output = new Output(`${folder()}/out`);
  let sent = "";
  for (const character of "one s3cret, two s3cret") {
    appendFileSync(output.path, character);
    sent += readMasked(output, sent.length, ["s3cret"], false).bytes;
  }
  expect(sent + readMasked(output, sent.length, ["s3cret"], true).bytes).toBe("one ******, two ******");
});

test("once a host gives a command a secret, a cluster file chooses neither its program nor its port", () => {
  const toy = definition({
    options: OPTIONS,
    actions: { tell: { run: ["{tool}"], user: "toy", env: { PORT: "{port}" }, secrets: SECRETS } },
  });
  const withSecret = { pinnedOptions: { toy: { passwordFile: "/etc/toy" } } };
  for (const choice of [
    { options: { tool: "/tmp/mine" } },
    { options: { port: 1 } },
    { keys: { id: null, member: null, port: 1 } },
  ]) {
    expect(() => optionsHere(node(choice), toy, { pinnedOptions: {} })).not.toThrow();
    expect(() => optionsHere(node(choice), toy, withSecret)).toThrow(/pinnedOptions/);
  }
  expect(optionsHere(node({ options: { passwordFile: "" } }), toy, withSecret).passwordFile).toBe("/etc/toy");
  expect(() => optionsHere(node({ options: { tool: "" } }), toy, { pinnedOptions: {} })).toThrow(/absolute path/);
});

const COMMAND = { run: ["/bin/true"], format: "text" };
test.each([
  [{ ...COMMAND, env: { PYTHONPATH: "{tool}" } }, /tool is in the environment/],
  [{ ...COMMAND, env: { PYTHONPATH: "{member}" } }, /\{member\} is in the environment/],
  [{ ...COMMAND, env: { LD_PRELOAD: "/x" } }, /LD_PRELOAD/],
  [{ ...COMMAND, secrets: { A: "{tool}" } }, /tool names a secret/],
  [{ ...COMMAND, secrets: { A: "/etc/{member}" } }, /\{member\} names a secret/],
  [{ ...COMMAND, run: ["/bin/true", "--url=https://{member}/"], secrets: SECRETS }, /wherever a cluster file says/],
  [{ http: { url: "https://{address}/", certificate: "{tool}" } }, /tool names a key/],
  [{ sql: { port: "1", user: "a", tls: { authority: "{tool}" }, ask: { a: "SELECT 1" } } }, /which server is trusted/],
  [{ ...COMMAND, intrusive: "recovers" }, /when that is safe/],
])("a definition with the probe %j is refused, or its option is left to the host", (probe, why) => {
  const file = {
    product: "toy",
    title: "Toy",
    source: "none",
    roles: { engine: { title: "Engine" } },
    options: OPTIONS,
    actions: {},
    probes: { probe },
    conditions: { up: { says: "up", all: [{ that: "true" }] } },
    procedures: {},
  };
  const read = () => readDefinition("toy.yaml", JSON.stringify(file));
  if (!JSON.stringify(probe).includes("{tool}")) expect(read).toThrow(why);
  else
    expect(read()).toMatchObject({ options: { tool: { decidedBy: "host" } }, warnings: [expect.stringMatching(why)] });
});
