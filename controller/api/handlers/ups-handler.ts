/** Handles calls about the UPS. */
import { unary } from "../../../shared/grpc/handlers.ts";
import type { ArmUpsRequest } from "../../../shared/wire/generated/muster/controller/v1/ArmUpsRequest.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import { type ApiContext, leading, requireFields } from "../context.ts";

export function upsCalls({
  orchestrator,
  onFault,
}: ApiContext): Pick<FleetHandlers, "GetUps" | "ArmUps" | "DisarmUps"> {
  const change = (how: "arm" | "disarm", { who, reason }: ArmUpsRequest) =>
    leading(orchestrator, async () => {
      requireFields({ who });
      await orchestrator.ups[how](who, reason);
      return orchestrator.ups.describe();
    });
  return {
    GetUps: unary(() => orchestrator.ups.describe(), onFault),
    ArmUps: unary((request) => change("arm", request), onFault),
    DisarmUps: unary((request) => change("disarm", request), onFault),
  };
}
