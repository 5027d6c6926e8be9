/**
 * Reads and changes PgBouncer's configuration. It is not plain INI: a section continues into an included file, and a value has no comment.
 * Pure but for the given reader. An error never quotes a file, which may hold passwords.
 */

export interface Entry {
  readonly file: string;
  readonly section: string;
  readonly key: string;
  readonly value: string;
  /** Of the value in its file. */
  readonly offset: number;
}

export interface Configuration {
  readonly entries: readonly Entry[];
  /** By file. */
  readonly texts: ReadonlyMap<string, string>;
}

interface Parameter {
  readonly value: string;
  /** In the file, with any quotes. */
  readonly start: number;
  readonly end: number;
}

/** Ends a circle of includes too. */
const MAX_FILES = 100;

export async function readConfiguration(main: string, read: (file: string) => Promise<string>): Promise<Configuration> {
  const entries: Entry[] = [];
  const texts = new Map<string, string>();
  let section = "";
  let files = 0;
  const include = async (file: string): Promise<void> => {
    if (++files > MAX_FILES) throw new Error(`${main} includes itself, or more than ${MAX_FILES} files`);
    const text = await read(file);
    texts.set(file, text);
    for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
      const [start = "", header] = /^\s*(?:\[([^\]]*)\]\s*)?/.exec(line) ?? [];
      section = header ?? section;
      const rest = line.slice(start.length).trimEnd();
      if (/^%include[ \t]/.test(rest)) await include(rest.slice("%include".length).trim());
      const [left, key = ""] = /^('[^']+'|"[^"]+"|[\w.*-]+)[ \t]*=[ \t]*/.exec(rest) ?? [];
      if (left === undefined) continue;
      const offset = index + start.length + left.length;
      entries.push({ file, section, key: key.replaceAll(/^['"]|['"]$/g, ""), value: rest.slice(left.length), offset });
    }
  };
  await include(main);
  return { entries, texts };
}

/** Of a key that stands twice, the last counts. */
export const findEntry = ({ entries }: Configuration, section: string, key: string): Entry | undefined =>
  entries.findLast((entry) => entry.section === section && entry.key === key);

/** The line that decides where a database leads. Throws if it has no host that could be changed. */
export function findRoute(configuration: Configuration, database: string): Entry & { readonly host: Parameter } {
  const entry = findEntry(configuration, "databases", database) ?? findEntry(configuration, "databases", "*");
  if (!entry) throw new Error(`${[...configuration.texts.keys()].join(" with ")} has no line for ${database}`);
  const host = findParameter(entry, "host");
  if (!host) throw new Error(`the line for ${entry.key} in ${entry.file} has no host`);
  return { ...entry, host };
}

/** In a connection string, where a quoted value may hold anything. */
export function findParameter({ value, offset }: Entry, name: string): Parameter | undefined {
  const pairs = [...value.matchAll(/ *([^ =]+) *= *((?:'[^']*')+|[^ ]+)/gy)];
  const pair = pairs.findLast(([, key]) => key === name);
  if (!pair) return undefined;
  const [whole, , written = ""] = pair;
  const end = offset + pair.index + whole.length;
  return { value: written.replaceAll(/^'|'$/g, ""), start: end - written.length, end };
}

/** The new text of each file that must change for these databases to lead to `address`. Every other character stays. */
export function changeHosts(
  configuration: Configuration,
  databases: readonly string[],
  address: string,
): Map<string, string> {
  const routes = databases.map((database) => findRoute(configuration, database));
  const distinct = new Map(routes.map((route) => [`${route.offset} ${route.file}`, route]));
  const changed = new Map<string, string>();
  for (const { file, host } of [...distinct.values()].toSorted((a, b) => b.offset - a.offset)) {
    const text = changed.get(file) ?? configuration.texts.get(file) ?? "";
    if (host.value !== address) changed.set(file, text.slice(0, host.start) + address + text.slice(host.end));
  }
  return changed;
}
