/**
 * Lines that may stand only once. A server or Sentinel that rewrites its main file copies them there, also from an included file or a flag,
 * and then does not start again. Pure.
 */
import { type Configuration, describePlace } from "./configuration.ts";
import type { Directive } from "./parsers/directives.ts";

const ONLY_ONCE = ["sentinel monitor", "loadmodule", "user"];

/** By the directive with its first value, which is a name or a path and no secret. */
const groupLines = ({ directives }: Configuration): [string, Directive[]][] => [
  ...Map.groupBy(
    directives.filter(({ name }) => ONLY_ONCE.includes(name)),
    ({ name, values }) => `${name} ${values[0]}`,
  ),
];

export function listDuplicates(configuration: Configuration): string[] {
  return groupLines(configuration)
    .filter(([, lines]) => lines.length > 1)
    .map(([line, lines]) => {
      const places = lines.map(describePlace).join(" and ");
      return `"${line}" is given more than once, in ${places}. Keep one, in the main file: each rewrite puts it there`;
    });
}

/** The lines that the next rewrite would turn into duplicates. */
export function listCopiedLines(configuration: Configuration): string[] {
  return groupLines(configuration).flatMap(([line, [first, second]]) =>
    first && !second && first.file !== configuration.file ? [`"${line}" from ${describePlace(first)}`] : [],
  );
}
