/** Filters of a list. They are part of the page's address, under the names that the API has for them. */

import { useEffect, useState } from "preact/hooks";
import { quoteWord } from "../../../shared/plan-options.ts";
import { address, go } from "../app/router.ts";

export interface Filter {
  readonly key: string;
  readonly label: string;
  readonly flag: string;
  /** Without them it is a text field. */
  readonly choices?: readonly string[];
  readonly example?: string;
}

export const LABEL_FILTER: Filter = { key: "selector", label: "Labels", flag: "-l", example: "env=prod" };

export const readFilter = (key: string): string => address.value.query.get(key) ?? "";

const listSet = (filters: readonly Filter[]): Filter[] => filters.filter(({ key }) => readFilter(key) !== "");

export const encodeFilters = (filters: readonly Filter[]): string =>
  String(new URLSearchParams(listSet(filters).map(({ key }) => [key, readFilter(key)])));

export const typeFilters = (filters: readonly Filter[]): string =>
  listSet(filters)
    .map(({ key, flag }) => `${flag && ` ${flag}`} ${quoteWord(readFilter(key))}`)
    .join("");

export function Filters({ filters }: { readonly filters: readonly Filter[] }) {
  const change = (key: string, value: string): void => {
    const query = new URLSearchParams(encodeFilters(filters));
    if (value === "") query.delete(key);
    else query.set(key, value);
    go(`${location.pathname}${query.size > 0 ? `?${query}` : ""}`, "replace");
  };
  return (
    <div class="filters">
      {filters.map(({ key, label, choices, example = "" }) => (
        <label key={key} class="field" for={`filter-${key}`}>
          {label}
          {choices ? (
            <select
              id={`filter-${key}`}
              value={readFilter(key)}
              onChange={(event) => change(key, event.currentTarget.value)}
            >
              <option value="">all</option>
              {[...new Set([...choices, readFilter(key)])].filter(Boolean).map((choice) => (
                <option key={choice}>{choice}</option>
              ))}
            </select>
          ) : (
            <TextFilter name={key} example={example} change={(value) => change(key, value)} />
          )}
        </label>
      ))}
    </div>
  );
}

interface TextFilterProps {
  readonly name: string;
  readonly example: string;
  readonly change: (value: string) => void;
}

/** What is typed takes effect on Enter, or when the field is left. */
function TextFilter({ name, example, change }: TextFilterProps) {
  const applied = readFilter(name);
  const [typed, setTyped] = useState(applied);
  useEffect(() => setTyped(applied), [applied]);
  return (
    <input
      id={`filter-${name}`}
      value={typed}
      placeholder={example}
      maxLength={200}
      onInput={(event) => setTyped(event.currentTarget.value)}
      onChange={(event) => change(event.currentTarget.value.trim())}
    />
  );
}
