/** A TypeScript program outside the checkout uses the client of the last commit's package. Needs the npm registry. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { PATIENTLY } from "../security/fleet.ts";
import { openProgramSite, readExample } from "../security/program-site.ts";
import { CLONE } from "../support/packages.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const scratch = createTemporaryFolder(afterAll);
/** The types are real ones, and not `any`. */
const MISTAKES = `
// @ts-expect-error: there is no such state.
if (run.state === "finished") throw new Error();
// @ts-expect-error: there is no such option.
const misspelt = () => muster.startRun("db", { verb: "stop", options: { stepp: true } });
`;

test.for(["tarball", "git"])(
  "from a %s, a restart goes through a pause and a killed leader",
  { timeout: 900_000 },
  async (source) => {
    const [folder, clone] = [join(scratch, source), join(scratch, `${source}.clone`)];
    mkdirSync(folder);
    const run = execa({ cwd: folder, stdin: "ignore" });
    await run`git clone -q --depth=1 file://${CLONE} ${clone}`;
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    const muster = source === "git" ? `git+file://${clone}` : `./${(await run`npm pack --silent ${clone}`).stdout}`;
    const tools = (["typescript", "@types/node"] as const).map((name) => `${name}@${manifest.devDependencies[name]}`);
    await run`npm install --omit=peer ${muster} ${tools}`;
    writeFileSync(join(folder, "restart.ts"), readExample("ts") + MISTAKES);
    await run`node_modules/.bin/tsc --strict --target es2022 --module nodenext --types node restart.ts`;

    await using site = await openProgramSite();
    const program = run(process.execPath, ["restart.js"], { env: { ...site.env, KEY: source } });
    await expect.poll(() => site.fleet.isUp("h1"), { ...PATIENTLY, interval: 5 }).toBe(false);
    await site.fleet.stop("c1");
    expect((await program).stdout).toMatch(/^done/m);
    await site.expectRestart("shop.1", "c2");
  },
);
