/** The Ansible collection installs and upgrades Muster on booted hosts. Judged by the hosts, and by what the controller hears of them. */
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { VERSION } from "../../shared/version.ts";
import { muster } from "../lab/install-muster.ts";
import { bootNodes, type Lab } from "../lab/lab.ts";
import { describeOnRealHosts } from "../lab/on-real-hosts.ts";
import { sshScript } from "../lab/ssh-script.ts";
import { ansibleDesk, type Desk, runPlaybook, whyNoAnsible } from "../support/ansible.ts";
import { CLONE, quickPackages, renumbered } from "../support/packages.ts";

const NEWER = "99.0.0";
/** n1 also has the controller. */
const HOSTS = "[muster_controllers]\nn1\n[muster_agents]\nn1\nn2\n";
const VARIABLES = {
  muster_agent_config: { logLevel: "debug" },
  muster_products: [join(CLONE, "shared/products/etcd")],
};
const BROKEN = "/etc/systemd/system/muster-agent.service.d/broken.conf";
const DROP_IN = "/etc/muster/agent.d/site.yaml";
const SOON = { timeout: 60_000 };
const PATIENT = { timeout: 900_000 };

const missing = whyNoAnsible();
if (missing) console.warn(`Skipped: the Ansible collection on real hosts. ${missing}`);
describe.skipIf(missing)("with Ansible", () => {
  describeOnRealHosts("the Ansible collection on real hosts", () => {
    let lab: Lab;
    let desk: Desk;
    let packages: string;
    const play = (playbook: string, version: string, ...more: string[]) =>
      runPlaybook(desk, playbook, { ...VARIABLES, muster_packages: join(packages, version) }, more);
    const versions = async () => {
      const { hosts } = JSON.parse((await muster(lab, "n1", "hosts -o json")).stdout);
      return hosts.map(
        ({ host, state, version }: Record<string, string>) => `${host} ${state} ${version?.split("+")[0]}`,
      );
    };

    beforeAll(async () => {
      desk = ansibleDesk(HOSTS);
      packages = mkdtempSync(join(desk.folder, "packages-"));
      for (const version of [VERSION, NEWER]) mkdirSync(join(packages, version));
      lab = await bootNodes(3);
      writeFileSync(join(desk.folder, "ssh"), sshScript(lab), { mode: 0o755 });
      await quickPackages(join(packages, VERSION), ["deb"]);
      const debs = readdirSync(join(packages, VERSION)).filter((file) => file.endsWith(".deb"));
      for (const deb of debs) await renumbered(join(packages, VERSION, deb), NEWER, join(packages, NEWER));
    }, 300_000);
    afterAll(async () => {
      await lab?.down();
      desk?.[Symbol.dispose]();
    });

    test("--check on bare hosts changes nothing, and names exactly what then changes", PATIENT, async () => {
      const announced = await play("site", VERSION, "--check");
      for (const host of lab.nodes)
        expect((await lab.exec(host, ["ls", "/usr/bin/muster-agent", "/etc/muster"])).stdout).toBe("");
      const done = await play("site", VERSION, "-vvv");
      expect(done.changed.length).toBeGreaterThan(10);
      expect(announced.changed).toEqual(done.changed);
      expect(await lab.run("n2", ["ls", "/etc/muster/products.d/etcd"])).toContain("product.yaml");
      expect(done.output, "a token").not.toContain("muster1.");
      expect(await versions()).toEqual([`n1 PRESENT ${VERSION}`, `n2 PRESENT ${VERSION}`]);
    });

    test("a second run changes nothing", PATIENT, async () => {
      expect((await play("site", VERSION)).changed).toEqual([]);
    });

    test("a setting that a site's drop-in has too is refused before it is installed", PATIENT, async () => {
      await lab.write("n2", DROP_IN, "runner: systemd\n");
      const before = await lab.run("n2", ["cat", "/etc/muster/agent.yaml"]);
      const both = JSON.stringify({ muster_agent_config: { runner: "auto" } });
      await expect(play("site", VERSION, "-e", both, "-l", "n2")).rejects.toThrow(`runner is also set in ${DROP_IN}:1`);
      expect(await lab.run("n2", ["cat", "/etc/muster/agent.yaml"])).toBe(before);
    });

    test("systemctl reload fails for an invalid drop-in, and the agent goes on", PATIENT, async () => {
      const readPid = () => lab.run("n2", ["systemctl", "show", "muster-agent", "-P", "MainPID"]);
      const reload = async () => (await lab.exec("n2", ["systemctl", "reload", "muster-agent"])).exitCode;
      const pid = await readPid();
      await lab.write("n2", DROP_IN, "observeOnly: perhaps\n");
      expect(await reload()).toBe(1);
      await lab.write("n2", DROP_IN, "observeOnly: true\n");
      expect(await reload()).toBe(0);
      const readHosts = async () => JSON.parse((await muster(lab, "n1", "hosts -o json")).stdout).hosts;
      await expect.poll(readHosts, SOON).toMatchObject([{ observeOnly: false }, { observeOnly: true }]);
      expect(await readPid()).toBe(pid);
      await lab.run("n2", ["rm", DROP_IN]);
      expect(await reload()).toBe(0);
    });

    test("an upgrade stops at the first host that does not come back, and goes on once it can", PATIENT, async () => {
      await lab.write("n1", BROKEN, "[Service]\nExecStart=\nExecStart=/bin/false\n");
      await expect(play("upgrade", NEWER, "-e", "muster_upgrade_within=4")).rejects.toThrow("n1 does not come back");
      expect(await lab.run("n2", ["muster-agent", "--version"])).toContain(`${VERSION}+`);
      await lab.run("n1", ["rm", BROKEN]);
      await lab.run("n1", ["systemctl", "daemon-reload"]);
      await play("upgrade", NEWER);
      expect(await versions()).toEqual([`n1 PRESENT ${NEWER}`, `n2 PRESENT ${NEWER}`]);
    });

    test("with three controller hosts it forms a group, which outlives the first", PATIENT, async () => {
      const inventory = join(desk.folder, "three");
      writeFileSync(inventory, HOSTS.replace("n1\n", "n1\nn2\nn3\n"));
      expect((await play("site", NEWER, "-i", inventory)).changed.join()).toContain("Form the NATS group");
      expect((await play("site", NEWER, "-i", inventory)).changed).toEqual([]);
      await lab.crash("n1");
      const read = async (line: string) => (await muster(lab, "n3", line)).stdout;
      await expect.poll(() => read("hosts"), { timeout: 60_000 }).toMatch(/^n2 +present/m);
      await expect.poll(() => read("audit export"), { timeout: 60_000 }).toContain("agent/n1");
    });
  });
});
