/** Reads services from systemd over D-Bus, where each value arrives whole and with its type. `systemctl show` loses quotes and blanks. */
import type { Variant } from "@jellybrick/dbus-next";
import { z } from "zod";
import { Connection, DBusError, MANAGER, SYSTEMD } from "./connection.ts";

const texts = z.array(z.string());
/** Its program, its argv, and whether a failure is ignored. The last execution follows. */
const commands = z.array(z.tuple([z.string(), texts, z.boolean()], z.unknown()));

const ofUnit = z.object({
  Id: z.string(),
  Names: texts,
  LoadState: z.string(),
  LoadError: z.tuple([z.string(), z.string()]),
  Transient: z.boolean(),
  UnitFileState: z.string(),
  FragmentPath: z.string(),
  DropInPaths: texts,
  NeedDaemonReload: z.boolean(),
});
const ofService = z.object({
  MainPID: z.number(),
  ExecMainStartTimestamp: z.coerce.number(),
  ControlGroup: z.string(),
  User: z.string(),
  Group: z.string(),
  SupplementaryGroups: texts,
  WorkingDirectory: z.string(),
  RootDirectory: z.string(),
  RootImage: z.string(),
  RuntimeDirectory: texts,
  StateDirectory: texts,
  CacheDirectory: texts,
  LogsDirectory: texts,
  ConfigurationDirectory: texts,
  Environment: texts,
  /** A pattern, and whether it may be missing. */
  EnvironmentFiles: z.array(z.tuple([z.string(), z.boolean()])),
  PassEnvironment: texts,
  UnsetEnvironment: texts,
  ExecStartPre: commands,
  ExecStart: commands,
  /** With the command's prefixes by name. Since systemd 243; all other properties are in 239. */
  ExecStartEx: z.array(z.tuple([z.string(), texts, texts], z.unknown())).default([]),
});
const ofManager = z.object({ Version: z.string(), Environment: texts });

export type UnitProperties = z.infer<typeof ofUnit> &
  z.infer<typeof ofService> & { manager: z.infer<typeof ofManager> };

/** A name may lack `.service`. A unit that does not exist has the LoadState `not-found`. Rejects if systemd does not answer. */
export async function readUnits(names: readonly string[]): Promise<UnitProperties[]> {
  const ignore = (): void => {};
  const bus = new Connection(async () => {}, ignore, ignore);
  try {
    const manager = await readProperties(bus, MANAGER.path, "Manager", ofManager);
    const units: UnitProperties[] = [];
    // One after the other: the bus allows a connection only 128 open calls.
    for (const name of names) units.push({ ...(await readUnit(bus, name)), manager });
    return units;
  } finally {
    bus.close();
  }
}

/** What a unit of another type, such as a target, has in place of a service's properties. */
const NO_SERVICE = ofService.parse(
  Object.fromEntries(
    Object.entries(ofService.shape).map(([key, { type }]) => [
      key,
      type === "string" ? "" : type === "number" ? 0 : [],
    ]),
  ),
);

async function readUnit(bus: Connection, name: string): Promise<Omit<UnitProperties, "manager">> {
  const id = /\.(service|target|socket|timer|mount|path)$/.test(name) ? name : `${name}.service`;
  const path = await loadUnit(bus, id);
  const [unit, service] = await Promise.all([
    readProperties(bus, path, "Unit", ofUnit),
    id.endsWith(".service") ? readProperties(bus, path, "Service", ofService) : NO_SERVICE,
  ]);
  return { ...unit, ...service };
}

/** Returns the path of its object. */
export async function loadUnit(bus: Connection, id: string): Promise<string> {
  const path = String((await bus.call({ ...MANAGER, member: "LoadUnit", signature: "s", body: [id] })).body[0]);
  // Otherwise systemd loads a stopped, disabled unit from disk for each property. The reference ends with the connection.
  if (process.getuid?.() === 0)
    await bus.call({ destination: SYSTEMD, path, interface: `${SYSTEMD}.Unit`, member: "Ref" }).catch(() => {});
  return path;
}

/** Each by its name, since GetAll returns hundreds. */
export async function readProperties<Schema extends z.ZodObject>(
  bus: Connection,
  path: string,
  type: string,
  schema: Schema,
): Promise<z.infer<Schema>> {
  const get = { destination: SYSTEMD, path, interface: "org.freedesktop.DBus.Properties", member: "Get" };
  const answers = Object.keys(schema.shape).map(async (name) => {
    try {
      const { body } = await bus.call({ ...get, signature: "ss", body: [`${SYSTEMD}.${type}`, name] });
      return [name, (body[0] as Variant).value];
    } catch (error) {
      if (error instanceof DBusError && error.type.endsWith(".UnknownProperty")) return [name, undefined];
      throw error;
    }
  });
  const read = schema.safeParse(Object.fromEntries(await Promise.all(answers)));
  if (!read.success) throw new TypeError(`systemd gave no usable ${String(read.error.issues[0]?.path[0])}`);
  return read.data;
}
