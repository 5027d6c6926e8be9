/** `muster rehearse` without a verb, used as from a second terminal. */
import { execa, type Options } from "execa";
import { expect, onTestFinished } from "vitest";

/** `muster`: the program and its first arguments. Returns once the site is up. */
export async function openPracticeSite(
  muster: readonly string[],
  args: readonly string[],
  options: Pick<Options, "env" | "cwd" | "uid" | "gid" | "extendEnv">,
) {
  const [program = "", ...first] = muster;
  const start = (words: readonly string[], env = {}) =>
    execa(program, [...first, ...words], { ...options, env: { ...options.env, ...env }, reject: false, all: true });
  const site = start(["rehearse", ...args]);
  onTestFinished(async () => {
    site.kill();
    await site;
  });
  let screen = "";
  await new Promise<void>((resolve, reject) => {
    site.stdout?.on("data", (chunk) => {
      screen += chunk;
      if (screen.includes("Ctrl-C")) resolve();
    });
    void site.then(({ all }) =>
      reject(
        new Error(`the site has ended:
${all}`),
      ),
    );
  });
  const lines = screen.split("\n").flatMap((line) => (line.startsWith("    ") ? line.trim() : []));
  const [exported = "", link = "", curl = "", ...commands] = lines;
  const env = { MUSTER_CONTROLLER: exported.replace("export MUSTER_CONTROLLER=", "") };
  return { site, link, curl, commands, env, run: (line: string) => start(line.split(" ").slice(1), env) };
}

/** Types what the site has printed, and ends it. */
export async function doExercises({ site, curl, commands, run }: Awaited<ReturnType<typeof openPracticeSite>>) {
  const type = async (line: string, exit = 0): Promise<string> => {
    const { exitCode, all } = await run(line);
    expect(exitCode, `${line}\n${all}`).toBe(exit);
    return String(all);
  };
  const [status = "", nodes = "", fault = "", change = "", abort = "", clear = "", resume = ""] = commands;
  expect(change).toMatch(/^muster roll /);
  for (const line of [status, nodes, fault]) await type(line);
  expect(await type(`${change} --yes`, 5)).toContain(`failed on ${/--fault (.*):/.exec(fault)?.[1]}`);
  for (const line of [abort, clear, `${resume} --yes`]) await type(line);
  const listed = JSON.parse((await execa("sh", ["-c", curl])).stdout) as { nodes: { node: string }[] };
  site.kill("SIGINT");
  const { exitCode, stderr } = await site;
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.stringMatching(/run twice +0\nharm +none/) });
  return listed.nodes.map(({ node }) => node);
}
