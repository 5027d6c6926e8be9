/** Suggests the product that somebody meant by a name that none has. Pure. */
import type { Definition } from "../definition/schema.ts";
import { listNames, oneOf } from "../document/nearest.ts";

/** A shorter word begins too many names. */
const SHORTEST_WORD = 4;

/** What a product is known by, the most telling first: its name, its title, and its users and programs. */
const NAMES_BY_RANK: readonly ((definition: Definition) => readonly string[])[] = [
  ({ product }) => [product],
  ({ title }) => [title.toLowerCase()],
  ({ options, servers = {} }) => [
    ...Object.values(options).flatMap((option) => (option.type === "user" ? String(option.default ?? "") : [])),
    ...Object.values(servers).flatMap(({ named }) => named),
  ],
];

/** A former name, or that of the server itself, says more than a similar spelling of another product. */
export function suggestProduct(typed: string, definitions: readonly Definition[]): string {
  const word = typed.toLowerCase();
  const fits = (name: string): boolean =>
    Math.min(word.length, name.length) >= SHORTEST_WORD && (name.startsWith(word) || word.startsWith(name));
  const names = definitions.map(({ product }) => product);
  const meant = NAMES_BY_RANK.map((listOwn) =>
    definitions.filter((one) => listOwn(one).some(fits)).map(({ product }) => product),
  ).find((products) => products.length > 0);
  if (!meant) return oneOf(typed, names, "none is installed");
  return `did you mean ${meant.join(" or ")}? one of: ${listNames(names)}`;
}
