/** A unit whose limits were lowered while its server ran, judged by /proc. */
import { expect, onTestFinished, test } from "vitest";
import { LIMIT, PatchNight } from "../three-nodes/patching.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const HOST = "etcd-2";
const FOLDER = "/etc/systemd/system/etcd.service.d";
const night = new PatchNight(etcd(readVariant()));

const runScript = (script: string): Promise<string> => night.hosts.run(HOST, ["sh", "-ec", script]);
const readOpenFiles = async (): Promise<string | undefined> =>
  /Max open files +(\d+)/.exec(await runScript("cat /proc/$(pgrep -x etcd)/limits"))?.[1];

test.for([
  { line: `roll ${night.database.cluster}`, count: 3000, node: HOST },
  {
    line: `patch ${night.database.cluster} --hosts ${HOST} --reboot always`,
    count: 2000,
    node: `${HOST} of ${night.database.cluster}`,
  },
])("$line reports the member that came back with fewer open files", LIMIT, async ({ line, count, node }) => {
  const before = await readOpenFiles();
  onTestFinished(async () => void (await runScript(`rm ${FOLDER}/fewer.conf; systemctl daemon-reload`)));
  await runScript(`mkdir -p ${FOLDER}; printf '[Service]\\nLimitNOFILE=${count}\\n' >${FOLDER}/fewer.conf`);
  await runScript("systemctl daemon-reload");
  const screen = (await night.expectExit(0, `${line} --yes`)).replaceAll(/\s+/g, " ");
  expect(screen).toContain(
    `LOWER LIMITS THAN BEFORE: ${node} (max open files of etcd fell from ${before} to ${await readOpenFiles()})`,
  );
  expect(screen).not.toContain("not compared");
});
