/** Reads the few settings that discovery needs from rabbitmq.conf and from files of Erlang terms. Pure. */

export type Setting = readonly [key: string, value: string];

export function parseConf(text: string): Setting[] {
  return text.split("\n").flatMap((line): Setting[] => {
    const [key = "", ...value] = line.replace(/(^|\s)#.*/s, "").split("=");
    return value.length === 0
      ? []
      : [
          [
            key.trim(),
            value
              .join("=")
              .trim()
              .replace(/^(["'])(.*)\1$/, "$2"),
          ],
        ];
  });
}

/** The listeners and the distribution port, under their keys in rabbitmq.conf. Plugins have listeners of the same names. */
export function parseTerms(text: string): Setting[] {
  const terms = text.replaceAll(/"[^"]*"|%.*|[\s']/g, "");
  const listeners = findApplication(terms, "rabbit").matchAll(/\{(tcp|ssl)_listeners,\[([^\]]*)/g);
  const distribution = /\{inet_dist_listen_min,(\d+)/.exec(terms)?.[1];
  return [
    // An address is a text, or a tuple of four or eight numbers.
    ...[...listeners].map(
      ([, kind, list = ""]): Setting => [`listeners.${kind}`, list.replaceAll(/\{\d+(,\d+){3,7}\}/g, "")],
    ),
    ...(distribution ? [["distribution.listener.port_range.min", distribution] as const] : []),
  ];
}

function findApplication(terms: string, name: string): string {
  const from = terms.indexOf(`{${name},[`);
  for (let at = from, depth = 0; from >= 0 && at < terms.length; at++) {
    if (terms[at] === "{") depth++;
    if (terms[at] === "}" && --depth === 0) return terms.slice(from, at);
  }
  return "";
}

/** Null if no listener of that kind is configured. */
export function listPorts(settings: ReadonlyMap<string, string>, kind: "tcp" | "ssl"): string[] | null {
  const listeners = [...settings].filter(([key]) => `${key}.`.startsWith(`listeners.${kind}.`));
  if (listeners.length === 0) return null;
  return listeners.flatMap(([, value]) => value.slice(value.lastIndexOf(":") + 1).match(/\d+/g) ?? []);
}
