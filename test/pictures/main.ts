/** `npm run pictures`: draws the pictures of the README again, from a rehearsed restart and a rehearsed stop. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Browser, chromium } from "playwright-core";
import { openSession } from "../../controller/cli/client/session.ts";
import { renderRunTree } from "../../controller/cli/output/run/run-tree.ts";
import type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import { rehearsed } from "../support/rehearsed.ts";
import { terminalPage } from "./terminal-page.ts";

const ROOT = new URL("../../", import.meta.url);
const picture = (name: string) => fileURLToPath(new URL(`docs/images/${name}.png`, ROOT));
/** Slow enough that the run is still under way when its picture is taken, and that probes, which take real time, do not dominate it. */
const SPEED = 3;
const WITHIN_MS = 240_000;

const browser = await chromium.launch({ executablePath: process.env.MUSTER_BROWSER ?? "chromium" });
try {
  await drawConsole(browser);
  await drawCluster(browser);
} finally {
  await browser.close();
}

async function drawTerminal(browser: Browser, run: Run): Promise<void> {
  const page = await browser.newPage({ viewport: { width: 900, height: 400 }, deviceScaleFactor: 1.5 });
  const screen = renderRunTree(run, { sinceMs: 0, rows: 0, away: "" }, { width: 100, colour: false });
  await page.setContent(terminalPage("muster watch bi-prod", screen));
  await page.locator("main").screenshot({ path: picture("terminal") });
  await page.close();
}

async function drawConsole(browser: Browser): Promise<void> {
  const text = readFileSync(new URL("docs/examples/bi-prod.yaml", ROOT), "utf8");
  await using scene = await rehearsed({ text, leader: "bi-02", speed: SPEED });
  const { link } = await scene.call<{ link: string }>("openConsole", { who: "ann" });
  const wide = await browser.newContext({ viewport: { width: 1200, height: 1000 }, colorScheme: "light" });
  wide.setDefaultTimeout(WITHIN_MS);
  const page = await wide.newPage();
  await page.goto(link);
  await page.getByRole("link", { name: "bi-prod", exact: true }).waitFor();
  const asked = { cluster: "bi-prod", verb: "restart", who: "ann", reason: "new certificates", ticket: "CHG-1042" };
  await scene.until("it starts", async () => (await scene.call<{ run: unknown }>("startRun", asked)).run !== null);
  await page.goto(new URL("/runs/bi-prod.1", page.url()).href);
  await page
    .getByText(/^Waiting for bi-03/)
    .first()
    .waitFor();
  const session = openSession(scene.stage.address, undefined);
  const run = await session.call("GetRun", { run: "bi-prod" }).finally(() => session.close());
  await page.screenshot({ path: picture("console") });
  const address = page.url();
  await page.close();
  await scene.call("pause", { run: "bi-prod", who: "ann", reason: "checking the load balancer" });
  const phone = await browser.newContext({
    viewport: { width: 360, height: 760 },
    colorScheme: "dark",
    storageState: await wide.storageState(),
  });
  phone.setDefaultTimeout(WITHIN_MS);
  await drawTerminal(browser, run);
  const small = await phone.newPage();
  await small.goto(address);
  await small.getByText("Paused for").waitFor();
  await small.screenshot({ path: picture("console-phone") });
  await phone.close();
}

async function drawCluster(browser: Browser): Promise<void> {
  const text = readFileSync(new URL("docs/examples/oc-prod.yaml", ROOT), "utf8");
  await using scene = await rehearsed({ text, speed: SPEED });
  const page = await browser.newPage({ viewport: { width: 1200, height: 660 }, deviceScaleFactor: 1.5 });
  page.setDefaultTimeout(WITHIN_MS);
  await page.goto((await scene.call<{ link: string }>("openConsole", { who: "ann" })).link);
  await page.getByRole("link", { name: "oc-prod", exact: true }).click();
  await scene.begin("stop");
  await page.getByRole("link", { name: /: Foundation nodes$/ }).waitFor();
  await page.screenshot({ path: picture("cluster") });
}
