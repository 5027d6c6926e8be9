/** A session is checked again at the real `oidc-provider`, on a clock that the test advances. */
import { afterAll, expect, onTestFinished, test } from "vitest";
import { FleetIdentity } from "../../../../controller/access/fleet-identity.ts";
import { RECHECK_MS, SingleSignOn } from "../../../../controller/api/logins/single-sign-on.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { oidcSchema } from "../../../../shared/config/oidc.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { startNpmProvider } from "../../../support/sign-on/npm-provider.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

const REDIRECT = "https://muster.test/login";

async function logIn() {
  const accounts: Record<string, object> = { ann: { preferred_username: "ann", groups: ["dba", "staff"] } };
  const provider = await startNpmProvider([REDIRECT], accounts);
  onTestFinished(() => provider[Symbol.dispose]());
  const config = oidcSchema.parse({
    ...provider.config,
    groups: { dba: { role: "operator" }, staff: { role: "viewer" } },
  });
  const { logins, rightsOfActor } = new FleetIdentity(
    createTemporaryFolder(onTestFinished),
    null,
    undefined,
    config.groups,
  );
  const sleepers: (() => void)[] = [];
  const sleep = (ms: number) => new Promise<void>((wake) => void (ms === RECHECK_MS && sleepers.push(wake)));
  const singleSignOn = new SingleSignOn({
    config,
    logins,
    clock: { ...systemClock, sleep },
    log: silentLogger(),
    signal: stop.signal,
  });
  const client = await singleSignOn.provider;
  const { url, attempt } = await client.beginLogin(REDIRECT);
  const caller = singleSignOn.beginSession(await client.finishLogin(await provider.visit(url, "ann"), attempt));
  const readRole = (nowMs = Date.now()) => logins.rightsOfCaller(caller, nowMs)?.role;
  const recheck = async (): Promise<void> => {
    sleepers.pop()?.();
    await expect.poll(() => sleepers.length > 0 || !readRole(), { timeout: 60_000 }).toBe(true);
  };
  return { accounts, provider, readRole, recheck, readRoleOfJobs: () => rightsOfActor("ann")?.role };
}

const stop = new AbortController();
afterAll(() => stop.abort());

test("a session follows the person's groups, and so do their jobs", async () => {
  const { accounts, readRole, recheck, readRoleOfJobs } = await logIn();
  await recheck();
  expect(readRole()).toBe("operator");
  accounts.ann = { preferred_username: "ann", groups: ["staff"] };
  await recheck();
  expect([readRole(), readRoleOfJobs()]).toEqual(["viewer", "viewer"]);
  accounts.ann = { preferred_username: "ann" };
  await recheck();
  expect([readRole(), readRoleOfJobs()]).toEqual([undefined, undefined]);
});

test("a session ends with the account, or after 12 hours, and the person's jobs go on", async () => {
  const { accounts, readRole, recheck, readRoleOfJobs } = await logIn();
  expect(readRole(Date.now() + 12 * 3_600_000)).toBeUndefined();
  delete accounts.ann;
  await recheck();
  expect([readRole(), readRoleOfJobs()]).toEqual([undefined, "operator"]);
});

test("a session goes on while the provider is down", async () => {
  const { provider, readRole, recheck } = await logIn();
  provider.stop();
  await recheck();
  expect(readRole()).toBe("operator");
});
