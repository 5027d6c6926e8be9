/** Faults that would keep a node from starting again. */
import { beforeEach, test } from "vitest";
import { expectAllChecked, expectHeldAfterPlan, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { untilPlanNames } from "../three-nodes/running-work.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { rabbitmq } from "./database.ts";

const database = rabbitmq(readVariant());
const hosts = sharedCluster(database);
const limit = { timeout: 15 * 60_000 };

beforeEach(() => restore(hosts, database), limit.timeout);

const append = (name: string, line: string) => ({
  cause: `cd /etc/rabbitmq; cp -a . /root/kept; echo '${line}' >>${name}`,
  repair: `cd /etc/rabbitmq; rm ${name}; cp -a /root/kept/. .; rm -r /root/kept`,
});

test("a healthy cluster passes every check", limit, () => expectAllChecked(hosts, database));

test.for([
  { says: "unknown variable: hartbeat", ...append("rabbitmq.conf", "hartbeat = 30") },
  { says: "Failed to load advanced configuration file", ...append("advanced.config", "[{rabbit, [}].") },
  { says: "without its data", ...append("rabbitmq-env.conf", "NODENAME=renamed") },
  { says: "is masked", cause: "systemctl mask rabbitmq-server", repair: "systemctl unmask rabbitmq-server" },
])("nothing is stopped: $says", limit, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host: "mq-2", verbs: ["roll"], ...fault }),
);

test("a configuration that breaks after the plan keeps its node running", limit, () =>
  expectHeldAfterPlan(hosts, database, { host: "mq-3", says: "hartbeat", ...append("rabbitmq.conf", "hartbeat = 30") }),
);

test("the plan names an enabled plugin that is missing, and is not refused", limit, async () => {
  const { cause, repair } = append("enabled_plugins", "[rabbitmq_gone].");
  try {
    await hosts.run("mq-2", ["sh", "-ec", cause]);
    await untilPlanNames(hosts, database, "enabled, but not installed: rabbitmq_gone");
    await expectAllChecked(hosts, database);
  } finally {
    await hosts.run("mq-2", ["sh", "-ec", repair]);
  }
});
