/** What a user has typed cannot control the terminal of whoever reads it later. */
import { expect, test } from "vitest";
import { openSite } from "../unfinished/site.ts";

const HOSTILE = "a\u009b2J\u202eb\u001b[8m\u2066\u007f\r\nFORGED";
const UNSAFE = /[^\P{Cc}\n]|[\u202a-\u202e\u2066-\u2069]/u;

test("a reason, a ticket and an option are text on every screen, and JSON keeps them exactly", async () => {
  const site = await openSite();
  const said = `--reason ${HOSTILE} --ticket ${HOSTILE}`;
  await site.exits(0, `host drain a --yes --reason ${HOSTILE}`);
  const during = ["status", "status db", "hosts", "why db", "ok-to-stop b"];
  const after = ["runs", "log db", "log db -o markdown", "explain db", "watch db", "audit export", "audit verify"];
  const typed = [`plan roll db --without ${HOSTILE}`];
  const unknown = [`status ${HOSTILE}`, HOSTILE, `plan stop db --without ${HOSTILE} -o runbook`];
  const check = async (lines: readonly string[]): Promise<void> => {
    for (const line of lines)
      for (const format of line.includes(" -o ") ? [""] : ["", " -o wide", " -o json"]) {
        const { out, err } = await site.muster(line + format);
        expect.soft(out + err, JSON.stringify(line + format)).not.toMatch(UNSAFE);
        // A line break reaches only the screen of whoever has just typed it.
        if (!line.includes(HOSTILE) || line.includes("runbook")) expect.soft(out + err, line).not.toMatch(/^FORGED/m);
      }
  };
  await check(during);
  await site.exits(0, "host return a --yes");
  expect(await site.exits(0, `roll db --yes ${said}`)).not.toMatch(UNSAFE);
  await check([...after, ...typed, ...unknown]);
  const events = (await site.exits(0, "audit export")).trim().split("\n");
  expect(events.map((line) => JSON.parse(line).event.reason)).toContain(HOSTILE);
});
