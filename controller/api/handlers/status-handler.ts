/** Returns the status, once or as a stream, and handles calls about the UPS. */

import { yieldIfLarge } from "../../../shared/slices.ts";
import type { ArmUpsRequest } from "../../../shared/wire/generated/muster/controller/v1/ArmUpsRequest.ts";
import { type Answers, type ApiContext, leading, requireFields } from "../context.ts";
import { prepareNodeStates } from "../messages/cluster-state.ts";
import { buildPicture } from "../messages/picture-message.ts";
import { statusView } from "../messages/status-message.ts";
import { streamView } from "../stream-view.ts";

export function statusCalls(context: ApiContext): Pick<Answers, "GetStatus" | "WatchStatus"> {
  const { orchestrator, clock } = context;
  return {
    GetStatus: async ({ cluster }) => {
      // Who names a cluster wants to know how it is now. For all of them, every host of the fleet would have to be asked.
      if (cluster !== "") await orchestrator.refresh(cluster);
      await prepareNodeStates(orchestrator, cluster);
      const view = statusView(orchestrator, cluster, clock.wall());
      await yieldIfLarge(clock, { nodes: view.clusters?.flatMap(({ nodes = [] }) => nodes) ?? [] });
      return view;
    },
    WatchStatus: ({ cluster }, signal) =>
      streamView(context, signal, async () => {
        if (cluster !== "") void orchestrator.refresh(cluster);
        await prepareNodeStates(orchestrator, cluster);
        const picture = cluster === "" ? null : buildPicture(orchestrator, cluster, clock.wall());
        return { view: { ...statusView(orchestrator, cluster, clock.wall()), picture }, last: false };
      }),
  };
}

export function upsCalls({ orchestrator }: ApiContext): Pick<Answers, "GetUps" | "ArmUps" | "DisarmUps"> {
  const change = (how: "arm" | "disarm", { who, reason }: ArmUpsRequest) =>
    leading(orchestrator, async () => {
      requireFields({ who });
      await orchestrator.ups[how](who, reason);
      return orchestrator.ups.describe();
    });
  return {
    GetUps: () => orchestrator.ups.describe(),
    ArmUps: (request) => change("arm", request),
    DisarmUps: (request) => change("disarm", request),
  };
}
