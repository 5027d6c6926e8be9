/** The role and the data that a server's next start would load. No key or value leaves the host, only 16 bits of a checksum. */

import { dirname, join } from "node:path";
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import type { Result } from "../../../results/result.ts";
import { type Configuration, mayWrite, readConfiguration } from "../configuration.ts";
import { listLogs, readEnding, readLastWrites, readSnapshot, type Snapshot } from "../data-files.ts";
import type { Directive } from "../parsers/directives.ts";
import type { Results, storedData } from "../results.ts";

type StoredData = Result<typeof storedData> & { readonly damage: string };

/** Enough for the last command. The inspection `log` reads more, but only before a start. */
const TAIL_BYTES = 4096;
const DESCRIBE_FOLDER = 'cd -P -- "$1" && pwd && stat -f -c %T . && test -w .';

export const inspect: Inspection<Results["redis/disk"]> = async (host, { config = "" }) => {
  const configuration = await readConfiguration(host, config).catch((cause: Error) => {
    throw cause instanceof Unreadable
      ? new Error(`${cause.message} (check the options config and user)`, { cause })
      : cause;
  });
  const { file, folder, get, isOn, list } = configuration;
  const read = (): Promise<StoredData> => readData(host, configuration);
  const [data, rewritable, addresses, described] = await Promise.all([
    // The end of a rewrite replaces the files of a running server.
    read().catch(read),
    mayWrite(host, [file, dirname(file)]),
    host.run(["hostname", "-I"]).catch(() => null),
    host.run(["/bin/sh", "-c", DESCRIBE_FOLDER, "sh", folder]),
  ]);
  const [realFolder = "", filesystem = ""] = described.stdout.split("\n");
  return {
    master: findMaster(list("replicaof").at(-1)),
    includedReplicaof: list("replicaof").findLast((line) => line.file !== file && findMaster(line))?.file ?? "",
    addresses: `${get("replica-announce-ip")} ${addresses?.stdout ?? ""}`.match(/\S+/g) ?? [],
    cluster: isOn("cluster-enabled"),
    rewritable,
    writable: described.exit === 0,
    filesystem,
    path: realFolder && join(realFolder, get("dbfilename") || "dump.rdb"),
    appendOnly: isOn("appendonly"),
    syncsAlways: get("appendfsync").toLowerCase() === "always",
    ...data,
  };
};

function findMaster(replicaof: Directive | undefined): string | null {
  const [address = "", port = "one"] = replicaof?.values.join(" ").split(" ") ?? [];
  return port.toLowerCase() === "one" ? null : address;
}

async function readData(host: InspectedHost, configuration: Configuration): Promise<StoredData> {
  const path = join(configuration.folder, configuration.get("dbfilename") || "dump.rdb");
  const entry = await host.stat(path);
  const snapshot: Snapshot | null = entry?.type === "file" ? await readSnapshot(host, path, entry.size) : null;
  const hasKeys = entry !== null && snapshot?.header?.emptyBytes === undefined;
  const offset = snapshot?.header?.fields.get("repl-offset") ?? "";
  return {
    offset: /^\d{1,16}$/.test(offset) ? Number(offset) : null,
    history: snapshot?.header?.fields.get("repl-id") ?? null,
    ...(configuration.isOn("appendonly")
      ? await readLogs(host, configuration, hasKeys)
      : {
          ...describeTime(0),
          empty: !hasKeys,
          ignoresSnapshot: false,
          damage: snapshot?.damage ?? "",
          ending: null,
        }),
  };
}

async function readLogs(
  host: InspectedHost,
  configuration: Configuration,
  hasSnapshot: boolean,
): Promise<Omit<StoredData, "offset" | "history">> {
  const logs = await listLogs(host, configuration);
  const baseFile = logs.find(({ kind }) => kind === "snapshot");
  const [base, { writes, damage }] = await Promise.all([
    baseFile && readSnapshot(host, baseFile.path, baseFile.size),
    readLastWrites(host, logs, TAIL_BYTES, true),
  ]);
  const last = writes.at(-1);
  return {
    ...describeTime(logs.reduce((newest, { modifiedMs }) => Math.max(newest, Math.floor(modifiedMs)), 0)),
    empty: logs.every((log) => log.size === (log === baseFile ? (base?.header?.emptyBytes ?? 0) : 0)),
    ignoresSnapshot: logs.length === 0 && hasSnapshot,
    damage: base?.damage || damage,
    // A write can be larger than the part that was read.
    ending: last === undefined ? await readEnding(host, logs) : String(last % 2 ** 16),
  };
}

const describeTime = (writtenMs: number): Pick<StoredData, "writtenMs" | "written"> => ({
  writtenMs,
  written: new Date(writtenMs).toISOString(),
});
