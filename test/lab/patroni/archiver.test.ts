/** An archive_command that hangs, as on a dead network mount. PostgreSQL's shutdown waits for it. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { expectAllChecked } from "../three-nodes/next-start.ts";
import { muster, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { ask, runAsPostgres } from "./database.ts";
import { SCOPE } from "./hosts.ts";
import { database, expectExit, expectNoHarm, findRoles, hosts, WITHIN_MS } from "./operator.ts";

const limit = { timeout: WITHIN_MS };
const SHOWN_WITHIN_MS = 90_000;
const REFUSED = 3;
const DETACHED = 130;
const DEAD_MOUNT = "/var/lib/postgresql/dead-mount";
let leader = "";

beforeAll(async () => {
  await restore(hosts, database);
  ({ leader } = await findRoles());
  await ask(hosts, "alter system set archive_mode = on");
  await ask(hosts, `alter system set archive_command = 'KEY=s3cret; while [ -e ${DEAD_MOUNT} ]; do sleep 1; done'`);
  await expectExit(0, `restart ${SCOPE} --yes`);
}, WITHIN_MS);

afterAll(async () => {
  await hosts.run(leader, ["rm", "-f", DEAD_MOUNT]);
  for (const setting of ["archive_mode", "archive_command"]) await ask(hosts, `alter system reset ${setting}`);
}, WITHIN_MS);

async function waitUntilShown(line: string, text: RegExp): Promise<string> {
  let screen = "";
  await until(`muster ${line} shows ${text}`, SHOWN_WITHIN_MS, async () => {
    screen = (await muster(hosts, line, WITHIN_MS)).stdout;
    return text.test(screen.replaceAll(/\s+/g, " "));
  }).finally(() => console.log(screen));
  expect(screen).not.toContain("s3cret");
  return screen.replaceAll(/\s+/g, " ");
}

test("doctor and the plan name a stuck archive, and nothing is stopped", limit, async () => {
  await expectAllChecked(hosts, database);
  await hosts.run(leader, ["touch", DEAD_MOUNT]);
  try {
    await ask(hosts, "select pg_switch_wal()");
    await waitUntilShown(`doctor ${SCOPE}`, /stuck WAL archive/);
    for (const verb of ["restart", "roll"])
      expect(await expectExit(REFUSED, `${verb} ${SCOPE} --yes`)).toContain(`${leader} has a stuck WAL archive`);
  } finally {
    await hosts.run(leader, ["rm", DEAD_MOUNT]);
  }
  await expectAllChecked(hosts, database);
});

test(
  "if the archive hangs only at the shutdown, the wait names the archiver, and its advice works",
  limit,
  async () => {
    await hosts.run(leader, ["touch", DEAD_MOUNT]);
    await expectExit(DETACHED, `restart ${SCOPE} --yes --detach`);
    expect(await waitUntilShown(`why ${SCOPE}`, /\(archiver, archiving\)/)).not.toContain("Nothing to do");
    // systemd kills Patroni after 30 s, and leaves PostgreSQL.
    const screen = await waitUntilShown(`why ${SCOPE}`, /Waiting for .* postgres left/);
    expect(screen).not.toContain("Nothing to do");
    const [advice = ""] = /kill -TERM -\d+/.exec(screen) ?? [];
    expect(advice).not.toBe("");
    await runAsPostgres(hosts, leader, advice);
    await expectExit(0, `watch ${SCOPE}`);
    expect((await findRoles()).leader).toBe(leader);
    await expectNoHarm();
  },
);
