/** The outlets besides screens and the HTTP API, which have tests of their own. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { execa } from "execa";
import { expect, test } from "vitest";
import { escapeOutput } from "../../controller/cli/context/escape-output.ts";
import { processTerminal } from "../../controller/cli/context/terminal.ts";
import { paint } from "../../controller/cli/output/text/style.ts";
import { callOutside } from "../../controller/runtime/agents/call-outside.ts";

const TYPED = "a\u009b\u202e";
const SHOWN = String.raw`a\u009b\u202e`;

test("a daemon's log escapes what would control a terminal", async () => {
  const module = new URL("../../shared/log.ts", import.meta.url);
  const script = `import("${module}").then((m) => m.createLogger("info", {}).info({ reason: process.argv[1] }))`;
  const { stderr } = await execa(process.execPath, ["-e", script, TYPED]);
  expect(stderr).toContain(SHOWN);
  expect(JSON.parse(stderr).reason).toBe(TYPED);
});

test("a receiver of notices gets it as text that it can show", async () => {
  const bodies: unknown[] = [];
  await using server = createServer(async (request, response) => {
    bodies.push(await json(request));
    response.end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  await callOutside({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, body: { text: TYPED } });
  expect(bodies).toEqual([{ text: SHOWN }]);
});

test("a terminal with colours gets Muster's own, and no other escape", () => {
  const style = { width: 80, colour: true };
  const written: string[] = [];
  const write = (text: string): void => void written.push(text);
  const terminal = escapeOutput({
    ...processTerminal(true),
    style: () => style,
    screen: () => ({ draw: write, done: () => {} }),
  });
  const painted = (["dim", "bold", "good", "warn", "bad"] as const).map((tone) => paint(style, tone, "x")).join("");
  terminal.screen().draw(`${painted}\u001b[8m${TYPED}`);
  expect(written).toEqual([`${painted}\\u001b[8m${SHOWN}`]);
});
