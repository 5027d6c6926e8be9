/** Plays the site's checks of a rehearsal with the fault `site-check-fails`: an HTTP server on loopback, which the controller really asks. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tryOr } from "../../shared/errors.ts";
import { readCommands } from "./simulator/records.ts";
import { listActive, listHostFaults, readFaults } from "./staged-faults.ts";

export const SITE_FAULT = "site-check-fails";

interface PlayedChecks {
  /** For controller.yaml. */
  readonly checks: Readonly<Record<string, object>>;
  close(): void;
}

/** `findStageDir`: the stage begins after this server. */
export async function playSiteChecks(names: readonly string[], findStageDir: () => string): Promise<PlayedChecks> {
  const server = createServer((_request, response) => {
    response.writeHead(tryOr(() => isFailing(findStageDir()), false) ? 503 : 200, { connection: "close" }).end();
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return {
    checks: Object.fromEntries(names.map((name) => [name, { url, waits: "10s" }])),
    close: () => server.close(),
  };
}

function isFailing(stageDir: string): boolean {
  const staged = readFaults(stageDir);
  const touched = Object.keys(staged.worlds).flatMap((worldDir) => readCommands(worldDir).map(({ node }) => node));
  return touched.length > 0 && listHostFaults(listActive(staged), touched).includes(SITE_FAULT);
}
