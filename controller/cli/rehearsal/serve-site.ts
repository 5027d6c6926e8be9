/** `muster rehearse` without a verb: says how to reach the simulated site, and keeps it up until the signal. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { systemClock, trySleep } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { quoteWord } from "../../../shared/plan-options.ts";
import { isAlive } from "../../../shared/proc-stat.ts";
import type { Stage } from "../../rehearsal/stage.ts";
import type { FleetSession } from "../client/session.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { wrap } from "../output/text/wrap.ts";
import { listExercises } from "./exercises.ts";
import type { Site } from "./prepare-site.ts";

interface ServedSite {
  readonly site: Site;
  readonly stage: Stage;
  readonly session: FleetSession;
  readonly tasks: readonly string[];
  readonly signal: AbortSignal;
}

export async function serveSite(
  context: Pick<CliContext, "terminal" | "settings">,
  { site, stage, session, tasks, signal }: ServedSite,
): Promise<void> {
  const exercises = await listExercises(site, session);
  const { env } = context.terminal;
  const createLink = async () => (await session.call("OpenConsole", { who: currentUser(env) })).link;
  const { address, http } = stage.controller;
  const headers = join(stage.dir, "headers");
  await writeFile(headers, await logIn(http, await createLink(), signal));
  const bypass = Object.keys(env).some((name) => /^(http|all)_proxy$/i.test(name)) ? " --noproxy 127.0.0.1" : "";
  const curl = `curl${bypass} -H ${quoteWord(`@${headers}`)} ${http}/v1/nodes`;
  const link = await createLink();
  const document = { controller: address, console: link, url: http, headers, curl, tasks, exercises };
  printResult(context, document, ({ width }) =>
    [
      ...["", "The simulated site is up. In another terminal:", ""],
      `    export MUSTER_CONTROLLER=${quoteWord(address)}`,
      ...["", "The web console (the link works once; muster console prints another):", "", `    ${link}`],
      ...["", "The HTTP API:", "", `    ${curl}`],
      ...exercises.flatMap(({ does, commands }, index) => [
        "",
        ...wrap(`${index + 1}. ${does}`, width),
        ...commands.map((command) => `    ${command}`),
      ]),
      "",
      ...wrap(
        `Every host has the simulated tasks ${tasks.join(", ")}. muster rehearse --fault list shows the faults. Ctrl-C ends the site and removes it.`,
        width,
      ),
    ].join("\n"),
  );
  await keepControllerUp(stage, signal);
}

/** Long enough to see what the command line says without a controller. */
const RESTART_AFTER_MS = 10_000;

/** Restarts a controller that a person has killed, as systemd would. Ends with the signal. */
async function keepControllerUp(stage: Stage, signal: AbortSignal): Promise<void> {
  while (await trySleep(systemClock, 1_000, signal))
    if (!isAlive(stage.controller.pid) && (await trySleep(systemClock, RESTART_AFTER_MS, signal)))
      await stage.restartController();
}

/** Returns the headers of a session, one in each line. */
async function logIn(url: string, link: string, signal: AbortSignal): Promise<string> {
  const answer = await fetch(`${url}/v1/session`, {
    method: "POST",
    headers: { origin: url, "content-type": "application/json" },
    body: JSON.stringify({ link: link.split("#link=")[1] }),
    signal,
  });
  const [cookie] = answer.headers.getSetCookie();
  if (!cookie) throw new MusterError("internal", `the rehearsal's HTTP API refused a login: ${await answer.text()}`);
  return `Cookie: ${cookie.split(";")[0]}\nOrigin: ${url}\n`;
}
