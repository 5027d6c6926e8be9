/**
 * A model of the copies of one PostgreSQL database under Patroni that knows the truth: which writes each copy has, and what its control
 * file says about them. Written from PostgreSQL's documentation (pg_controldata, warm standby, timelines), independent of Muster.
 */

interface Copy {
  up: boolean;
  /** It accepts writes, or did when it last ran. */
  leads: boolean;
  timeline: number;
  /** Ids of its writes. */
  log: number[];
  /** The last record of a leader's shutdown that it holds. */
  shutdown?: { timeline: number; at: number };
  readonly control: { state: string; timeline: number; position: number; shutdownEnd?: number };
}

export type Step =
  | { readonly does: "write" | "switch over" | "step down" | "restart" }
  | { readonly does: "follow" | "checkpoint" | "crash" | "stop" | "start" | "promote"; readonly node: number };

export class PostgresHistory {
  readonly copies: Copy[];
  /** The copy that accepted writes last. */
  last = 0;
  #writes = 0;

  constructor(count: number) {
    this.copies = Array.from({ length: count }, (_, i) => ({
      ...{ up: true, leads: i === 0, timeline: 1, log: [] },
      control: { state: i === 0 ? "in production" : "in archive recovery", timeline: 1, position: 0 },
    }));
  }

  get #leader(): Copy | undefined {
    return this.copies.find(({ up, leads }) => up && leads);
  }

  step(step: Step): void {
    const leader = this.#leader;
    const copy = "node" in step ? this.copies[step.node % this.copies.length] : undefined;
    if (step.does === "write") {
      this.#writes += 1;
      leader?.log.push(this.#writes);
    } else if (step.does === "switch over") this.#switchOver();
    else if (leader && (step.does === "step down" || step.does === "restart")) {
      this.#stop(leader);
      // A restart by patronictl stays on its timeline.
      Object.assign(leader, { up: true, leads: step.does === "restart" });
      this.#write(leader, leader.leads ? "in production" : "in archive recovery");
    } else if (copy) this.#act(step.does, copy, leader);
  }

  /** Writes of the last leader that this copy lacks. */
  lost(node: number): number {
    const held = new Set(this.copies[node]?.log);
    return (this.copies[this.last]?.log ?? []).filter((write) => !held.has(write)).length;
  }

  #act(does: string, copy: Copy, leader: Copy | undefined): void {
    if (does === "start") this.#start(copy);
    if (!copy.up) return;
    if (does === "follow" && leader && copy !== leader) this.#follow(copy, leader);
    if (does === "checkpoint") this.#write(copy, copy.control.state);
    if (does === "crash") copy.up = false;
    if (does === "stop") this.#stop(copy);
    // Patroni promotes the most advanced running copy. If a newer one is down, that is the wrong order that Muster prevents.
    const best = this.copies.filter(({ up }) => up).every(({ log }) => log.length <= copy.log.length);
    if (does === "promote" && !leader && best && copy.timeline >= this.#newest()) this.#promote(copy);
  }

  /** Its diverged part is rewound, and it gets some or all of its leader's writes. Its control file follows later. */
  #follow(copy: Copy, leader: Copy): void {
    const had = copy.log.every((write, i) => leader.log[i] === write) ? copy.log.length : 0;
    const upTo = had + Math.ceil((leader.log.length - had) / 2);
    copy.log = leader.log.slice(0, had === 0 ? leader.log.length : upTo);
    copy.timeline = leader.timeline;
  }

  /** A leader sends everything to its replicas before it ends. */
  #stop(copy: Copy): void {
    if (copy.leads) for (const other of this.copies) if (other.up && other !== copy) other.log = [...copy.log];
    if (copy.leads) for (const other of this.copies) if (other.up) other.timeline = copy.timeline;
    if (copy.leads)
      for (const one of this.copies) if (one.up) one.shutdown = { timeline: copy.timeline, at: copy.log.length };
    copy.up = false;
    this.#write(copy, copy.leads ? "shut down" : "shut down in recovery");
  }

  /** Patroni starts each as a standby first. */
  #start(copy: Copy): void {
    if (copy.up) return;
    Object.assign(copy, { up: true, leads: false });
    this.#write(copy, "in archive recovery");
  }

  #promote(copy: Copy): void {
    Object.assign(copy, { leads: true, timeline: copy.timeline + 1 });
    this.last = this.copies.indexOf(copy);
    this.#write(copy, "in production");
  }

  #switchOver(): void {
    const leader = this.#leader;
    const heir = this.copies.find((copy) => copy.up && copy !== leader);
    if (!leader || !heir) return;
    this.#stop(leader);
    this.#promote(heir);
    this.#start(leader);
  }

  #newest = () => Math.max(...this.copies.filter(({ up }) => !up).map(({ control }) => control.timeline), 0);

  #write(copy: Copy, state: string): void {
    Object.assign(copy.control, { state, timeline: copy.timeline, position: copy.log.length * 1000 });
    if (!copy.leads && copy.shutdown?.timeline === copy.timeline)
      copy.control.shutdownEnd = copy.shutdown.at * 1000 + 160;
    else delete copy.control.shutdownEnd;
  }
}
