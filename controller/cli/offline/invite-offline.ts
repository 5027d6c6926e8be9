/** Invites without calling a controller: root writes the invitation into the folder where it will look. */
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { controllerConfigSchema } from "../../../shared/config/controller.ts";
import { loadConfig } from "../../../shared/config/load-config.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { IdentityKind } from "../../../shared/identity/identity.ts";
import type { Role } from "../../../shared/roles.ts";
import { FleetIdentity } from "../../access/fleet-identity.ts";
import { giveToOwner } from "../../access/give-to-owner.ts";
import { CONTROLLER_CONFIG } from "../client/this-controller.ts";

const PORT = 7410;

export interface OfflineRequest {
  readonly kind: string;
  readonly name: string;
  readonly role: string;
  readonly clusters: readonly string[];
  readonly who: string;
}

export async function inviteOffline({ kind, name, role, clusters, who }: OfflineRequest) {
  const { state } = loadConfig(controllerConfigSchema, undefined, CONTROLLER_CONFIG).config;
  const folder = join(state, "identity");
  if (!existsSync(folder)) throw new MusterError("not-found", `${folder} does not exist: this host has no controller`);
  const about = { kind: kind as IdentityKind, name, role: (role || null) as Role | null, who };
  const invited = new FleetIdentity(state).invite(
    { ...about, clusters: clusters.length > 0 ? clusters : null },
    Date.now(),
  );
  giveToOwner(folder);
  return { ...invited, controller: `${hostname()}:${PORT}` };
}
