/** Probes everything once: for a capture, to discover a cluster, and for ok-to-stop. */

import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { CapturedNodeInput as NodeMessage } from "../../../shared/wire/generated/muster/controller/v1/CapturedNode.ts";
import { type Capture, encodeCapturedRecord } from "../../cluster/plan/capture-file.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { type Answers, type ApiContext, namingLeader, requireFields } from "../context.ts";
import { discoveryView } from "../messages/discovery-message.ts";
import { parseOptionValues } from "../messages/plan-options.ts";

export function surveyCalls(context: ApiContext): Pick<Answers, "Capture" | "Discover" | "OkToStop"> {
  const { orchestrator } = context;
  return {
    Capture: ({ cluster, forReport }) => capture(context, cluster, forReport),
    OkToStop: async ({ hosts, powerOff }) => {
      requireFields({ hosts: hosts.join("") });
      if (hosts.length > LIMITS.names || hosts.some((host) => host.length > LIMITS.nameCharacters))
        throw new MusterError("bad-input", `name at most ${LIMITS.names} hosts of ${LIMITS.nameCharacters} characters`);
      const { ok, reasons, notes, clusters } = await namingLeader(orchestrator, () =>
        orchestrator.okToStop(hosts, powerOff),
      );
      return {
        ok,
        powerOff,
        reasons: reasons.map((reason) => ({ ...reason, message: sanitize(reason.message) })),
        notes: notes.map(sanitize),
        clusters: [...clusters],
      };
    },
    Discover: async ({ product, hosts, optionsJson, cluster }) => {
      const request = { product, hosts, options: parseOptionValues("options_json", optionsJson) };
      const site = await namingLeader(orchestrator, () => orchestrator.discover(request));
      return discoveryView(site, request, cluster, new Map(orchestrator.products().map((one) => [one.product, one])));
    },
  };
}

/** How many runs back the last manual one is searched. */
const SEARCHED_RUNS = 100;

async function readDisagreements(
  orchestrator: ApiContext["orchestrator"],
  cluster: string,
): Promise<NonNullable<Capture["disagreements"]>> {
  const last = (await orchestrator.listRuns(cluster, SEARCHED_RUNS)).find(({ isManual }) => isManual);
  const events = last ? ((await orchestrator.events(last.id)) as readonly RunEvent[]) : [];
  return events
    .filter((event) => event.type === "gate-overruled")
    .map(({ node, condition, recorded, answers }) => ({ node, condition, recorded, answers }));
}

async function* capture(
  { orchestrator, clock }: ApiContext,
  cluster: string,
  forReport: boolean,
): AsyncGenerator<NodeMessage, void, void> {
  requireFields({ cluster });
  const nodes = await namingLeader(orchestrator, () => orchestrator.capture(cluster));
  const takenMs = clock.wall();
  const disagreements = forReport ? await readDisagreements(orchestrator, cluster) : [];
  for (const [at, { node, host, probes, agent }] of nodes.entries()) {
    yield {
      node,
      host,
      takenMs,
      clusterFile: forReport && at === 0 ? orchestrator.cluster(cluster).text : "",
      factsJson:
        forReport && at === 0 ? JSON.stringify(encodeCapturedRecord(orchestrator.readClusterRecord(cluster))) : "",
      agentJson: agent ? JSON.stringify(agent) : "",
      disagreementsJson: disagreements.filter((one) => one.node === node).map((one) => JSON.stringify(one)),
      probes: probes.map(({ probe, output }) =>
        "missing" in output ? { probe, missing: sanitize(output.missing) } : { probe, ...output },
      ),
    };
  }
}
