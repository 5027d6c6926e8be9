/** Tells which nodes a leader cannot know to have run, because NATS has lost acknowledged events. */

import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { bootsLog } from "../../../controller/store/desired-state/boot-record.ts";
import type { BootEvent } from "../../../controller/store/desired-state/desired-state.ts";
import { logSubject } from "../../../shared/subjects.ts";
import type { ClusterStage } from "../stage.ts";

export class LostBoots {
  readonly #stage: ClusterStage;
  readonly #recordedBeforeLoss = new Set<string>();

  constructor(stage: ClusterStage) {
    this.#stage = stage;
    const loseTail = stage.nats.loseTail.bind(stage.nats);
    stage.nats.loseTail = (stream, count) => {
      for (const node of this.#listRecorded()) this.#recordedBeforeLoss.add(node);
      return loseTail(stream, count);
    };
  }

  /** None if the leader has failed to restore what its own files hold. */
  listForgotten(): string[] {
    if (this.#stage.leader?.findUnrestored() !== null) return [];
    const recorded = this.#listRecorded();
    return [...this.#recordedBeforeLoss].filter((node) => !recorded.includes(node));
  }

  #listRecorded(): string[] {
    const { nats, scene } = this.#stage;
    return nats.all(JOURNAL_STREAM, logSubject(bootsLog(scene.cluster))).flatMap(({ bytes }) => {
      const { event } = JSON.parse(Buffer.from(bytes).toString()) as { event: BootEvent };
      return event.type === "nodes-seen" ? Object.keys(event.up) : [];
    });
  }
}
