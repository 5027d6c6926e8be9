/** Judges that a rival leader is not forgotten: Muster starts it only if a person names it, and no status is green before it is rebuilt or closed. */

import type { StormSite } from "../storm-site.ts";

export class RivalJudge {
  readonly #site: StormSite;
  /** The node that has taken writes beside the leader, from Muster's alarm until a person has dealt with it. */
  #rival: string | null = null;
  #lossesBefore = 0;

  constructor(site: StormSite) {
    this.#site = site;
    site.world.onCommand.add(({ node, kind, log }) => {
      if (kind === "start" && log !== null && node === this.#findRival())
        site.fault(`rival: ${log} starts ${node}, which has taken writes beside the leader`);
    });
  }

  /** A journal that has lost events cannot know of it. */
  #findRival(): string | undefined {
    const { nats, witness } = this.#site.stage;
    return nats.losses === this.#lossesBefore && witness.restoredMs === null ? (this.#rival ?? undefined) : undefined;
  }

  noteAlarm(node: string): void {
    this.#rival = node;
    this.#lossesBefore = this.#site.stage.nats.losses;
  }

  noteTyped(line: string): void {
    const words = line.split(" ");
    const isClosed = words.includes("--accept") && words.includes("two-leaders");
    if (isClosed || words.includes(`two-leaders:${this.#rival}`)) this.#rival = null;
  }

  /** The status is green. */
  judgeEnd(): void {
    const rival = this.#findRival();
    if (rival && !this.#site.world.isRunning(rival))
      this.#site.fault(`rival: the status is green, although ${rival} is neither rebuilt nor closed`);
    this.#rival = null;
  }
}
