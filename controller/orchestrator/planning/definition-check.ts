/** Refuses a plan while its product's definition is invalid on the controller or on one of its hosts. Pure. */
import { INVALID_DIGEST } from "../../../shared/products/held-definitions.ts";
import { type Definitions, describeInvalid } from "../../../shared/products/load-products.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { Refusal } from "../../plan/plan-types.ts";
import { listed } from "../../run/model/truncate-evidence.ts";

export function refuseInvalidDefinition(
  product: string,
  definitions: Definitions,
  { agents }: ObservationStore,
  hosts: readonly string[],
): Refusal[] {
  const affected = [...new Set(hosts)].filter(
    (host) => agents.get(host)?.heartbeat.digests[product] === INVALID_DIGEST,
  );
  const onHosts = `the definition of ${product} is invalid on ${listed(affected)}; muster hosts shows file and line`;
  const message = describeInvalid(definitions, product) ?? (affected.length > 0 ? onHosts : null);
  const passesWhen = "that file is corrected or removed; muster check FILE lists its errors";
  return message === null ? [] : [{ rule: "definition-invalid", message, passesWhen, override: null }];
}
