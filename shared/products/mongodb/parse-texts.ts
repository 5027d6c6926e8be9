/** Reads mongod's configuration file, its key file and its errors. Pure. */
import { tryOr } from "../../errors.ts";
import { parseSettings, readSetting } from "../../inspection/settings.ts";

/** The keys of YAML, then those of the older format. */
const KEYS = {
  data: ["storage.dbPath", "dbpath"],
  log: ["systemLog.path", "logpath"],
  set: ["replication.replSetName", "replication.replSet", "replSet"],
  sharded: ["sharding.clusterRole", "sharding.configDB", "configdb", "shardsvr", "configsvr"],
  ca: ["net.tls.CAFile", "net.ssl.CAFile", "tlsCAFile", "sslCAFile"],
  certificate: ["net.tls.certificateKeyFile", "net.ssl.PEMKeyFile", "tlsCertificateKeyFile", "sslPEMKeyFile"],
};

/** A setting that the file lacks or switches off is "". */
export function parseConfigFile(file: string, text: string): Record<string, string> {
  const first = text.split("\n").find((line) => /^\s*[^#\s]/.test(line)) ?? "";
  const settings = parseSettings(file, text, /^\s*[\w.]+\s*=/.test(first) ? "ini" : "yaml");
  const read = (keys: string[]): string =>
    keys.map((key) => readSetting(settings, key)).find((value) => value !== "" && value !== "false") ?? "";
  return Object.fromEntries(Object.entries(KEYS).map(([name, keys]) => [name, read(keys)]));
}

/** The file is YAML: one key, or a list of keys during a rotation. White space within a key does not count. */
export const parseKeyFile = (file: string, text: string): string[] =>
  [parseSettings(file, text, "yaml") ?? ""].flat().map((key) => String(key).replaceAll(/\s/g, ""));

/** mongod reports an option that it cannot parse as plain text, and a value that it refuses in its JSON log. */
export function listErrors(stdout: string, stderr: string): string[] {
  const logged = `${stdout}\n${stderr}`
    .split("\n")
    .filter((line) => /^\{.*"s":"[EF]"/.test(line))
    .map((line) => tryOr(() => parseSettings("the log", line, "json"), null))
    .map((entry) => readSetting(entry, "attr.error.errmsg", "attr.error", "msg"));
  const plain = stderr.split("\n").filter((line) => !/^(\{|try )/.test(line));
  return [...logged, ...plain].filter((line) => line.trim() !== "");
}
