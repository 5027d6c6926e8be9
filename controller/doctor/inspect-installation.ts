/** Collects facts about a daemon's files and its NATS servers. Needs no running daemon and changes nothing. */
import { statfs } from "node:fs/promises";
import { connect, type NatsConnection } from "nats";
import { dialOptions } from "../../shared/bus/nats.ts";
import { natsRequest } from "../../shared/bus/nats-request.ts";
import type { AgentConfig } from "../../shared/config/agent.ts";
import type { ControllerConfig } from "../../shared/config/controller.ts";
import { findMistakes } from "../../shared/config/find-mistakes.ts";
import type { NatsConfig, TlsConfig } from "../../shared/config/parts.ts";
import { readText } from "../../shared/document/read-text.ts";
import { Certificates, certificatesIn } from "../../shared/identity/certificates.ts";
import { natsOf } from "../../shared/identity/nats-servers.ts";
import { joinedFiles } from "../../shared/identity/own-certificates.ts";
import { JOURNAL_STREAM } from "../journal/streams.ts";
import { attempt, type CertificateFact, type InstallationFacts, type JournalFact, type NatsFact } from "./facts.ts";

/** NATS tells clients the limit of their account, but not that of the server. */
const NATS_CONFIG = "/etc/muster/nats.conf";

export async function inspectInstallation(config: ControllerConfig | AgentConfig): Promise<InstallationFacts> {
  const isController = "name" in config;
  const host = isController ? config.name : config.host;
  const own = config.rehearsal ? null : (config.tls ?? joinedFiles(config.state));
  const nats = natsOf(config);
  const web = isController && config.http ? config.http.tls : undefined;
  const disks = await attempt(async () => {
    const { bavail, blocks, bsize } = await statfs(config.state);
    return [{ folder: config.state, freeBytes: bavail * bsize, sizeBytes: blocks * bsize }];
  });
  return {
    invalidFiles: findMistakes(config)
      .filter(({ is }) => is !== "doubtful")
      .map(({ message, fix }) => ({ name: `configuration of ${host}`, error: `${message} (${fix})` })),
    disks: [{ host, disks }],
    nats: await Promise.all(
      nats.servers.map((server) => inspectNats(server, { ...nats, tls: nats.tls ?? own ?? false }, isController)),
    ),
    certificates: [
      ...(own ? await inspectCertificates(`${isController ? "controller" : "agent"} ${host}`, own) : []),
      ...(nats.tls ? await inspectCertificates(`NATS client of ${host}`, nats.tls) : []),
      ...(web
        ? [
            {
              owner: `web console of ${host}`,
              valid: await attempt(() => readValidity(Buffer.from(readText(web.cert)), "all")),
            },
          ]
        : []),
    ],
  };
}

export async function inspectCertificates(owner: string, files: TlsConfig): Promise<CertificateFact[]> {
  const pem = await attempt(() => new Certificates(files).pem);
  if (!pem.ok) return [{ owner, valid: pem }];
  return [
    { owner, valid: await attempt(() => readValidity(pem.value.cert, "all")) },
    { owner: `authority of ${owner}`, valid: await attempt(() => readValidity(pem.value.ca, "any")) },
  ];
}

/** A chain needs all of its certificates. A file of authorities may keep one that was replaced. */
function readValidity(pem: Buffer, needed: "all" | "any"): { fromMs: number; untilMs: number } {
  const certificates = certificatesIn(pem);
  if (certificates.length === 0) throw new Error("the file contains no certificate in PEM format");
  const [first, last] = needed === "all" ? [Math.max, Math.min] : [Math.min, Math.max];
  return {
    fromMs: first(...certificates.map(({ validFrom }) => Date.parse(validFrom))),
    untilMs: last(...certificates.map(({ validTo }) => Date.parse(validTo))),
  };
}

/** With a connection of its own: the daemon's says nothing about the other servers, nor why it fails. */
async function inspectNats(server: string, config: NatsConfig, readsJournal: boolean): Promise<NatsFact> {
  const answer = await attempt(async () => {
    const certificates = config.tls ? new Certificates(config.tls) : null;
    const connection = await connect({
      ...dialOptions({ ...config, servers: [server] }, "muster doctor", certificates),
      ignoreClusterUpdates: true,
    });
    const version = connection.info?.version ?? "";
    const journal = readsJournal ? await attempt(() => inspectJournal(connection)) : null;
    await connection.close();
    return { version, journal };
  });
  return {
    server: server
      .slice(server.lastIndexOf("@") + 1)
      .replace(/^\w+:\/\//, "")
      .replace(/[/?#].*/s, ""),
    answer,
  };
}

async function inspectJournal(connection: NatsConnection): Promise<JournalFact> {
  const { cluster, config } = await natsRequest(connection, ({ streams }) => streams.info(JOURNAL_STREAM));
  if (config.num_replicas > 1 && !cluster?.leader) throw new Error("the journal's stream has no leader");
  const { storage, limits } = await natsRequest(connection, (manager) => manager.getAccountInfo());
  const file = await attempt(() => readText(NATS_CONFIG));
  const [, size, unit = ""] =
    /^[ \t]{0,40}max_file_store[ :="]{1,9}(\d{1,15})([KMGT])i?B/im.exec(file.ok ? file.value : "") ?? [];
  const configured = size ? Number(size) * 1024 ** " KMGT".indexOf(unit.toUpperCase()) : null;
  return {
    storedBytes: storage / config.num_replicas,
    limitBytes: limits.max_storage > 0 ? limits.max_storage / config.num_replicas : configured,
    delaysSync: file.ok && /^([^#/\n]{0,200}[ \t{,])?sync(_interval)?[ \t:="']{1,9}\d/im.test(file.value),
    offlineReplicas: (cluster?.replicas ?? []).filter(({ offline }) => offline).map(({ name }) => name),
  };
}
