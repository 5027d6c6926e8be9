/** One bad night in virtual time: a person types what the screen offers into the real command line. */
import type { Choice } from "../../../shared/wire/generated/muster/controller/v1/Choice.ts";
import { openCli } from "../../scenarios/drain/virtual-cli.ts";
import { Fleet } from "../cases/fleet.ts";
import { AtscaleHosts } from "../products/atscale.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";
import type { Hosts, Row } from "./rows.ts";

const REFUSED = 3;
const PROBES_MS = 5_000;
/** A host boots, and a node that was stuck gets to its end. */
const REPAIR_MS = 3 * 60_000;

/** The longer a run has waited, the longer a probe takes. That saves most of the probes of a wait. */
function slowDownProbes({ hosts, clock, log }: Fleet<Hosts>): void {
  const probe = hosts.probe.bind(hosts);
  hosts.probe = async (node, name) => {
    const last = log.at(-1);
    if (last && last.event.type !== "run-ended") await clock.sleep(Math.min(8_000, (clock.nowMs - last.atMs) / 2));
    return await probe(node, name);
  };
}

/** What clearing a fault leaves to a person: to move the master back, to bring the data back, and to end a Postgres that Patroni has left. */
function prepareRepair(hosts: Hosts, { node, fault }: Row): () => void {
  if (hosts instanceof SingleStoreHosts && fault === "master-moved")
    return () => {
      hosts.fault("m1:master-moved");
      hosts.fault("m1:master-moved", false);
    };
  if (!(hosts instanceof AtscaleHosts)) return () => {};
  const copy = hosts.world.hosts[node]?.postgres;
  const before = { ...copy };
  return () => {
    if (fault.startsWith("volume-") && before.phase === "off" && copy?.phase === "off") Object.assign(copy, before);
    if (fault.startsWith("paused")) hosts.fault("*:postgres-stays", false);
  };
}

export class Night {
  /** The codes of the harm that the choices so far have named. */
  readonly named = new Set<string>();
  /** What the person did. */
  readonly steps: string[] = [];
  readonly fleet: Fleet<Hosts>;
  readonly #cli: Awaited<ReturnType<typeof openCli>>;
  readonly #row: Row;
  #isRepaired = false;
  #repairByHand = (): void => {};

  private constructor(row: Row, fleet: Fleet<Hosts>, cli: Awaited<ReturnType<typeof openCli>>) {
    this.#row = row;
    this.fleet = fleet;
    this.#cli = cli;
  }

  /** The cluster is healthy. Before a start, Muster has stopped it. */
  static async open(row: Row): Promise<Night> {
    const { definition, text, build } = row.table;
    const fleet = new Fleet(definition, text, build);
    slowDownProbes(fleet);
    const night = new Night(row, fleet, await openCli(fleet));
    if (row.procedure.startsWith("start")) {
      await fleet.start("stop");
      await fleet.settled();
    }
    return night;
  }

  get isPaused(): boolean {
    return this.fleet.run.status.is === "paused";
  }

  readRun = () => this.#cli.session.call("GetRun", { run: this.fleet.run.id });

  /** Advice rests on the probes of a heartbeat, which these agents otherwise leave out to save time. */
  async readNextSteps() {
    for (const host of this.fleet.stage.hosts.values()) host.beat();
    await this.fleet.pass(PROBES_MS);
    return (await this.readRun()).next;
  }

  /**
   * Until the run pauses or ends. A graceful stop of Ocient that continues an aborted one asks about queries,
   * which nobody can list without the Foundation nodes.
   */
  async settle(): Promise<void> {
    const { status, id } = await this.fleet.settled();
    if (status.is !== "paused") return;
    const usual = id === "db.1" ? [] : ["parity-kept", "queries-ended"];
    const choice = (await this.readRun()).pause?.choices.find(({ accept }) => usual.includes(accept.join()));
    if (!choice) return;
    await this.choose(choice);
    await this.settle();
  }

  /** Muster does not undo a failover of SingleStore. Its refusal gives this statement. */
  async #undoFailover(): Promise<void> {
    const { hosts } = this.fleet;
    if (!(hosts instanceof SingleStoreHosts) || hosts.world.metadata.failovers === 0) return;
    if (!Object.values(hosts.world.nodes).every(({ online }) => online)) return;
    const query = ["memsqlctl", "query", "--memsql-id", hosts.world.setup.nodes.m1?.id ?? "", "-e"];
    for (const database of ["sales", "hr"]) void hosts.call("m1", ...query, `REBALANCE PARTITIONS ON ${database}`);
    await this.fleet.pass(30_000);
  }

  strike(): void {
    const { node, fault } = this.#row;
    this.#repairByHand = prepareRepair(this.fleet.hosts, this.#row);
    if (fault === "dead-host") this.fleet.host(node).switchOff();
    else this.fleet.hosts.fault(`${node}:${fault}`);
  }

  async repair(): Promise<void> {
    if (this.#isRepaired) return;
    this.#isRepaired = true;
    this.steps.push("(repair)");
    const { node, fault } = this.#row;
    if (fault === "dead-host") this.fleet.host(node).switchOn(1_000);
    else this.fleet.hosts.fault(`${node}:${fault}`, false);
    this.#repairByHand();
    await this.fleet.pass(REPAIR_MS);
  }

  /** What a refusal can ask of a person. Only a full disk ends a stop halfway. */
  async repairAll(): Promise<void> {
    await this.repair();
    await this.#undoFailover();
    if (this.#row.fault !== "disk-full") return;
    void this.fleet.hosts.run(this.#row.node, "stop");
    await this.fleet.pass(REPAIR_MS);
  }

  /** The simulated atscale_start leaves a half stopped node as it is. The person types the command that the pause gives, if any. */
  async startNamedServices(): Promise<void> {
    const { pause } = await this.readRun();
    const [, command] = /bin\/(atscale_service_control start [\w ]+)/.exec(JSON.stringify(pause)) ?? [];
    const resume = pause?.choices.find(({ asks }) => asks === "resume");
    if (!command || !resume) return;
    void this.fleet.hosts.call(this.#row.node, ...command.split(" "));
    await this.fleet.pass(REPAIR_MS);
    await this.choose(resume);
    await this.settle();
  }

  /** Starts a run. Returns the refusal, or null. */
  async begin(line: string): Promise<string | null> {
    this.steps.push(line);
    const { exit, out, err } = await this.#cli.muster(`${line} --yes --detach`);
    if (exit === REFUSED) return (out + err).replace(/^.*?(?=REFUSED)/s, "");
    if (exit !== 0 && exit !== 130) throw new Error(`muster ${line} exited with ${exit}: ${out}${err}`);
    return null;
  }

  async choose({ command, risks }: Choice): Promise<void> {
    const line = command.replace("muster ", "");
    this.steps.push(line.replace(/ --reason.*/, ""));
    for (const code of risks) this.named.add(code);
    const { exit, out, err } = await this.#cli.muster(line);
    if (exit !== 0) throw new Error(`an offered choice exited with ${exit}: ${out}${err}`);
  }
}
