/** A real Alertmanager with its own basic login. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Alertmanager } from "../../../../../controller/api/notifications/silences/alertmanager.ts";
import { alertmanagerSchema } from "../../../../../shared/config/notifications.ts";
import { startAlertmanager } from "../../../../support/alertmanager.ts";
import { findTool } from "../../../../support/monitoring-tools.ts";

const program = findTool("prometheus-alertmanager", "MUSTER_ALERTMANAGER", "the login at a real Alertmanager");
const PASSWORD = "s3cret pw:ä";
const BCRYPT_HASH = "$2b$04$abcdefghijklmnopqrstuu1gGdw7C1d6Se0ZyQhyIMmz7zEFoNTzq";

const connect = (config: object): Alertmanager =>
  new Alertmanager(alertmanagerSchema.parse(config), new AbortController().signal);

test.skipIf(program === null)("is let in with a user and the present content of the password's file", async () => {
  await using server = await startAlertmanager(program ?? "", { users: { muster: BCRYPT_HASH } });
  const folder = mkdtempSync(join(tmpdir(), "muster-login-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const passwordFile = join(folder, "password");
  await expect(connect({ url: server.url }).list()).rejects.toThrow("answers 401");

  const alertmanager = connect({ url: server.url, user: "muster", passwordFile });
  writeFileSync(passwordFile, "wrong\n");
  await expect(alertmanager.list()).rejects.toThrow("answers 401");
  writeFileSync(passwordFile, `${PASSWORD}\n`);
  const id = await alertmanager.set({
    matchers: [
      { name: "cluster", value: "bi", isRegex: false, isEqual: true },
      { name: "alertname", value: "Muster.*", isRegex: true, isEqual: false },
    ],
    ...{ by: "muster bi.1", comment: "stop", startsAt: new Date().toISOString(), endsAt: "2999-01-01T00:00:00Z" },
  });
  await alertmanager.end(id);
  expect(await alertmanager.list()).toMatchObject([{ id, ended: true }]);
});

test("a login in the URL is refused, and not shown", async () => {
  await expect(connect({ url: "http://ann:pw@127.0.0.1:1" }).list()).rejects.toMatchObject({
    message: "the URL of 127.0.0.1:1 has a login, which is never sent: take it out",
  });
});

test.each([
  [{ user: "ann" }, "write `user` and `passwordFile` together"],
  [{ passwordFile: "/a" }, "write `user` and `passwordFile` together"],
  [{ user: "ann:pw", passwordFile: "/a" }, "write a name without a colon"],
])("%j is no login", (login, says) => {
  const { error } = alertmanagerSchema.safeParse({ url: "http://127.0.0.1:1", ...login });
  expect(error?.issues.map(({ message }) => message)).toEqual([says]);
});
