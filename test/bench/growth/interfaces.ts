/** Asks a row through the command line, gRPC, HTTP or the console. Each call returns the CPU time that its client took, in milliseconds. */
import { join } from "node:path";
import { execa } from "execa";
import type { Browser } from "playwright-core";
import { bundleController } from "../controller-memory.ts";
import { openHttp } from "../limits/clients.ts";
import { readChildrenCpuMs } from "./cpu-time.ts";
import type { Row } from "./row.ts";
import { CLUSTER } from "./shapes.ts";
import type { Site } from "./site.ts";

export const INTERFACES = ["cli", "grpc", "http", "console"] as const;
export type Interface = (typeof INTERFACES)[number];
export type Calls = Disposable & { readonly [K in Interface]: (asked: NonNullable<Row[K]>) => Promise<number> };

const WITHIN_MS = 300_000;
/** Besides success, these are answers too: doctor has findings, a plan is refused, or the status shows a problem. */
const ANSWERS = [0, 1, 3];

export async function runCli(args: readonly string[]): Promise<number> {
  const main = join(await bundleController(), "controller/cli/main.js");
  const beforeMs = readChildrenCpuMs();
  const options = { reject: false, timeout: WITHIN_MS, maxBuffer: 1e9 };
  const { exitCode = -1, stdout, stderr } = await execa(process.execPath, [main, ...args], options);
  if (exitCode !== 0 && (!ANSWERS.includes(exitCode) || stdout === ""))
    throw new Error(`exit code ${exitCode}: ${stderr || stdout}`);
  return readChildrenCpuMs() - beforeMs;
}

/** The plan of a run or job, or an answer that has one. */
interface Refusable {
  readonly refused?: readonly { readonly message: string }[];
  readonly plan?: Refusable | null;
  readonly plans?: readonly Refusable[];
}

const findRefusal = ({ refused, plan, plans }: Refusable): string | undefined =>
  refused?.[0]?.message ?? [...(plan ? [plan] : []), ...(plans ?? [])].map(findRefusal).find(Boolean);

/** A refusal is cheaper than the work that a row stands for, so it fails the row unless `mayBeRefused`. */
export function openCalls(
  { controller, root, login }: Site,
  getBrowser: () => Promise<Browser>,
  mayBeRefused: boolean,
): Calls {
  const http = openHttp(`https://127.0.0.1:${new URL(controller.http).port}`, login);
  const makePlan = async (path: string, body: object): Promise<{ id: string } | undefined> => {
    if (path === "/v1/orders") return await root.call("PlanOrder", body);
    return path.endsWith("/runs") ? await root.call("MakePlan", { ...body, cluster: CLUSTER }) : undefined;
  };
  return {
    cli: (line) => runCli([...line.split(" "), "--controller", root.address]),
    grpc: async ([method, request]) => {
      const answer: Refusable = await root.call(method as "MakePlan", request);
      const refusal = findRefusal(answer);
      if (refusal && !mayBeRefused) throw new Error(`refused: ${refusal}`);
      return 0;
    },
    http: async (asked) => {
      const [path, body] = typeof asked === "string" ? [asked] : asked;
      const plan = body && (await makePlan(path, body));
      const sent = body
        ? { method: "POST", body: JSON.stringify({ ...body, plan: plan?.id }) }
        : { method: "GET", body: "" };
      const { status, says } = await http.send({ ...sent, path, type: "application/json" });
      if (!status.startsWith("2")) throw new Error(`${status}: ${says}`);
      return 0;
    },
    console: async (path) =>
      await showPage(await getBrowser(), (await root.call("OpenConsole", { who: "bench" })).link, path),
    [Symbol.dispose]: () => http[Symbol.dispose](),
  };
}

/** Loads a page until it has read all that it shows. Returns the CPU time of its main thread. */
async function showPage(browser: Browser, link: string, path: string): Promise<number> {
  await using context = await browser.newContext({ ignoreHTTPSErrors: true });
  const page = await context.newPage();
  page.setDefaultTimeout(WITHIN_MS);
  const url = new URL(link);
  url.hostname = "127.0.0.1";
  url.pathname = path;
  const devtools = await context.newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  await page.goto(url.href, { waitUntil: "commit" });
  await page.locator("nav[aria-label=Pages]").waitFor();
  await page.locator("footer.page-foot").waitFor();
  await page
    .getByText(/^Reading .* …$/)
    .first()
    .waitFor({ state: "detached" });
  const { metrics } = await devtools.send("Performance.getMetrics");
  return (metrics.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN) * 1000;
}
