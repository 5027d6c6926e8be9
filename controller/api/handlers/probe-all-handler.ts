/** Probes everything once: for a capture, and to discover a cluster. */

import { streaming, unary } from "../../../shared/grpc/handlers.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { CapturedNodeInput as NodeMessage } from "../../../shared/wire/generated/muster/controller/v1/CapturedNode.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import { type ApiContext, namingLeader, requireFields } from "../context.ts";
import { parseOptionValues } from "../messages/plan-options.ts";

export function surveyCalls(context: ApiContext): Pick<FleetHandlers, "Capture" | "Discover"> {
  const { orchestrator, onFault } = context;
  return {
    Capture: streaming(({ cluster }) => capture(context, cluster), onFault),
    Discover: unary(async ({ product, hosts, optionsJson }) => {
      requireFields({ product });
      const options = parseOptionValues("options_json", optionsJson);
      const found = await namingLeader(orchestrator, () => orchestrator.discover({ product, hosts, options }));
      return {
        hosts: found.map(({ host, roles, member, says, unknown }) => ({
          host,
          roles: [...roles],
          member: member ?? "",
          says: says.map(sanitize),
          unknown: unknown.map(sanitize),
        })),
      };
    }, onFault),
  };
}

async function* capture({ orchestrator, clock }: ApiContext, cluster: string): AsyncGenerator<NodeMessage, void, void> {
  requireFields({ cluster });
  const nodes = await namingLeader(orchestrator, () => orchestrator.capture(cluster));
  const takenMs = clock.wall();
  for (const { node, host, probes } of nodes) {
    yield {
      node,
      host,
      takenMs,
      probes: probes.map(({ probe, output }) =>
        "missing" in output ? { probe, missing: sanitize(output.missing) } : { probe, ...output },
      ),
    };
  }
}
