/**
 * Handles an arriving vendor command.
 */
import type { Request } from "../../../model.ts";
import { openCall } from "../../../world/scene.ts";
import { beginBalance, isBalance } from "./balancer.ts";
import { beginControl, controlChanges } from "./control.ts";
import { isDead } from "./faults.ts";
import { type Scene, schedule } from "./scene.ts";
import { beginStart } from "./start.ts";
import type { Call } from "./state.ts";
import { beginStop } from "./stop.ts";
import { CONTROLDATA_MS, LISTING_MS } from "./timings.ts";

export type { Request };

export function beginCall(scene: Scene, request: Request): void {
  const { world } = scene;
  const n = world.callCount + 1;
  const call: Call = { ...request, ...recordedAs(request), n, changes: changesState(request) };
  openCall(scene, call);
  if (isDead(world, call.node)) return; // never replies
  switch (call.command) {
    case "atscale_stop":
      beginStop(scene, call);
      break;
    case "atscale_start":
      beginStart(scene, call);
      break;
    case "atscale_service_control":
      beginControl(scene, call);
      break;
    case "postgres_nodes":
      schedule(scene, LISTING_MS, { kind: "answer", call: call.id });
      break;
    case "pg_controldata":
      schedule(scene, CONTROLDATA_MS, { kind: "answer", call: call.id });
      break;
    case "lb_drain":
    case "lb_undrain":
    case "lb_status":
      beginBalance(scene, call);
      break;
    default:
      schedule(scene, 0, { kind: "end", call: call.id, exit: 127, out: "", err: "no such vendor command\n" });
      break;
  }
}

/** The balancer's one script is logged as three commands: `lb_drain`, `lb_undrain` and `lb_status`. */
function recordedAs({ command, argv }: Request): Pick<Call, "command" | "argv"> {
  return isBalance(command, argv) ? { command: `lb_${argv[0]}`, argv: argv.slice(1) } : { command, argv };
}

function changesState({ command, argv }: Request): boolean {
  if (command === "atscale_service_control") return controlChanges(argv);
  if (command === "muster-lb" && argv[0] === "status") return false;
  return !["postgres_nodes", "pg_controldata"].includes(command);
}
