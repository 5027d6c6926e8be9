/**
 * `muster-controller join HOST:PORT`: makes this host a further controller of a fleet. It also gets the key of the certificate authority:
 * every controller can admit members, so that the loss of one locks nobody out.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { ControllerConfig } from "../../shared/config/controller.ts";
import { MusterError } from "../../shared/errors.ts";
import { joinFleet } from "../../shared/identity/join-fleet.ts";
import { readToken } from "../../shared/identity/join-token.ts";
import { keepNatsServers } from "../../shared/identity/nats-servers.ts";
import { joinedFiles } from "../../shared/identity/own-certificates.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import type { JoinResponse } from "../../shared/wire/generated/muster/controller/v1/JoinResponse.ts";
import { authorityKeyFile } from "../access/fleet-identity.ts";
import { giveToOwner } from "../access/give-to-owner.ts";
import { configureLocalNats, locateGroupSettings } from "../runtime/replication/local-nats.ts";
import { locateSiteRecord, siteSchema, writeSiteRecord } from "../runtime/replication/site-record.ts";

export async function joinAsController(config: ControllerConfig, controller: string): Promise<string> {
  const { name, state, tls } = config;
  const files = joinedFiles(state);
  if (tls)
    throw new MusterError(
      "bad-input",
      "this controller has certificates of your own authority: see tls in controller.yaml",
    );
  if (existsSync(files.cert))
    throw new MusterError(
      "bad-input",
      `this controller has a fleet already; to join another, stop it, and move what is in ${state} away`,
    );
  const token = await readToken("muster controller add");
  const keep = ({ authorityKey, natsServers, siteJson }: JoinResponse) => {
    replaceFileSync(authorityKeyFile(state), authorityKey);
    keepNatsServers(state, controller, natsServers);
    const site = siteJson === "" ? { group: null, addresses: {} } : siteSchema.parse(JSON.parse(siteJson));
    writeSiteRecord(state, site);
    configureLocalNats(config, site.group);
  };
  await joinFleet({ controller, token, kind: "controller", name, files, keep });
  giveToOwner(dirname(files.cert), [locateSiteRecord(state), locateGroupSettings(state)]);
  return [
    `${name} is a controller of the fleet of ${controller} now.`,
    "Start it: systemctl enable --now muster-nats muster-controller",
  ].join("\n");
}
