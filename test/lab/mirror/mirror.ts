/**
 * A mirror of packages on one of the lab's hosts. Its own log tells who has fetched what, and when.
 */
import { fileURLToPath } from "node:url";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { type Manager, nameFile, type Package } from "./managers.ts";

const SERVER = fileURLToPath(new URL("serve.py", import.meta.url));
export const MIRROR_FOLDER = "/srv/mirror";
const PORT = 8099;
const LONG = { deadlineMs: 120_000 };

interface Answer {
  /** In seconds since 1970. An answer is logged at its beginning and at its end. */
  readonly time: number;
  readonly host: string | undefined;
  readonly path: string;
}

export class Mirror {
  readonly #hosts: Hosts;
  readonly #host: string;
  readonly #manager: Manager;

  constructor(hosts: Hosts, host: string, manager: Manager) {
    this.#hosts = hosts;
    this.#host = host;
    this.#manager = manager;
  }

  /** Starts it without packages, as the only repository of these hosts, which lose the packages of earlier tests. */
  async open(clients: readonly string[]): Promise<void> {
    const url = `http://${this.#hosts.address(this.#host)}:${PORT}/`;
    await this.#hosts.copy(SERVER, this.#host, "/root/serve.py");
    await this.#run(`systemctl stop mirror || :; rm -rf ./*; : >log
systemd-run --unit=mirror --collect --same-dir python3 /root/serve.py ${PORT}`);
    const { subscribe, purge, stage } = this.#manager;
    for (const host of clients) await this.#run(`${subscribe(url)}\n${purge}; rm -rf ${stage}`, host);
    await until("the mirror answers", LONG.deadlineMs, async () => {
      const { exitCode } = await this.#hosts.exec(this.#host, ["curl", "--noproxy", "*", url]);
      return exitCode === 0;
    });
  }

  async stop(): Promise<void> {
    await this.#run("systemctl stop mirror");
  }

  /** Installs the packages on a host without the mirror. */
  async install(host: string, packages: readonly Package[]): Promise<void> {
    const { build, install } = this.#manager;
    await this.#run(`cd $(mktemp -d)\n${packages.map(build).join("\n")}\n${install} ./*; rm -r $PWD`, host);
  }

  async publish(packages: readonly Package[]): Promise<void> {
    await this.#run([...packages.map(this.#manager.build), this.#manager.index].join("\n"));
  }

  /** Removes the package's file, and leaves it in the index. */
  async lose(one: Package): Promise<void> {
    await this.#run(`rm ${nameFile(one)}.*`);
  }

  /** From now on each package stops after its first bytes, until the returned function is called. */
  async hold(): Promise<() => Promise<unknown>> {
    await this.#run("touch hold");
    return () => this.#run("rm -f hold");
  }

  async readLog(): Promise<Answer[]> {
    const { nodes, address } = this.#hosts;
    const lines = (await this.#run("cat log")).split("\n").filter(Boolean);
    return lines.map((line) => {
      const [time, from, path = ""] = line.split(" ");
      return { time: Number(time), host: nodes.find((host) => address(host) === from), path };
    });
  }

  /** Lists the answers with a package, without those with an index. */
  async listFetches(): Promise<Answer[]> {
    return (await this.readLog()).filter(({ path }) => /\.(deb|rpm)$/.test(path));
  }

  /** Returns `NAME VERSION` for each of the lab's packages on the host. */
  async listInstalled(host: string): Promise<string[]> {
    return (await this.#run(this.#manager.list, host))
      .split("\n")
      .filter((line) => line.startsWith("lab-"))
      .sort();
  }

  #run(script: string, host = this.#host): Promise<string> {
    return this.#hosts.run(host, ["sh", "-ec", `mkdir -p ${MIRROR_FOLDER}; cd ${MIRROR_FOLDER}\n${script}`], LONG);
  }
}
