/**
 * Shortens a command line to the words that people know it by: the program without its folder, and what it does. The
 * screen shows the whole line elsewhere.
 */
import { basename } from "node:path";

/** A wider column would take room from the others. */
const MOST_CHARACTERS = 32;

/** `/usr/bin/systemctl stop --no-block rolehostd` -> `systemctl stop rolehostd`. For SQL clients, the statement. */
export function shortCommand([program = "", ...rest]: readonly string[], each: readonly string[] = []): string {
  const statement = rest.find((word) => /^[A-Z_]+ /.test(word));
  if (statement !== undefined) return abridged(filled(statement.replaceAll("`", ""), each));
  // A command in JSON, as in `sql {"ping": 1}`, is shown without its punctuation.
  const command = rest[0] === "sql" ? rest.findLast((word) => word.startsWith('{"')) : undefined;
  if (command !== undefined) return abridged(command.replaceAll(/\{\w+\}|["{}:]/g, "").trim());
  const words = rest.filter((word, i) => /^[\w@.][\w@.:=-]*$/.test(word) && !ID_OPTION.test(rest[i - 1] ?? ""));
  return abridged([basename(program), ...words].join(" "));
}

/** Its value says nothing to people: the row names the node. */
const ID_OPTION = /^--([\w-]+-)?id$/;

const abridged = (text: string) =>
  text.length <= MOST_CHARACTERS ? text : `${text.slice(0, MOST_CHARACTERS - 2).trimEnd()}..`;

/** `SNAPSHOT DATABASE {database}` -> `SNAPSHOT DATABASE sales +2`: for sales and two more. */
function filled(statement: string, each: readonly string[]): string {
  const [first, ...others] = each;
  return statement.replaceAll(/\{([\w-]+)\}/g, () => {
    if (first === undefined) return `(each)`;
    return others.length === 0 ? first : `${first} +${others.length}`;
  });
}
