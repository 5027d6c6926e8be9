/** A form field for some of the names that Muster knows. */
import { useState } from "preact/hooks";

/** More are searched. */
const MAX_OFFERED = 12;

interface NamePickerProps {
  /** In the form. */
  readonly field: string;
  readonly label: string;
  readonly names: readonly string[];
  /** They stay on offer even if they are not known, so that a mistyped address can be corrected. */
  readonly given: readonly string[];
}

export function NamePicker({ field, label, names, given }: NamePickerProps) {
  const [chosen, setChosen] = useState(given);
  const [search, setSearch] = useState("");
  const all = [...new Set([...names, ...given])];
  const found = all.filter((name) => name.toLowerCase().includes(search.toLowerCase()));
  const offered = new Set([...found.slice(0, MAX_OFFERED), ...chosen]);
  const toggle = (name: string) => setChosen(all.filter((one) => chosen.includes(one) !== (one === name)));
  return (
    <fieldset class="field picker">
      <legend>{label}</legend>
      {all.length > MAX_OFFERED && (
        <input
          type="search"
          aria-label={`${label}: find one`}
          placeholder={`Find one of ${all.length}`}
          onInput={(event) => {
            // A search changes no option.
            event.stopPropagation();
            setSearch(event.currentTarget.value);
          }}
          onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
        />
      )}
      <div>
        {all
          .filter((name) => offered.has(name))
          .map((name) => (
            <label key={name} class="pick">
              <input
                type="checkbox"
                name={field}
                value={name}
                checked={chosen.includes(name)}
                onInput={() => toggle(name)}
              />{" "}
              {name}
            </label>
          ))}
        {found.length > MAX_OFFERED && <span class="dim">and {found.length - MAX_OFFERED} more</span>}
        {found.length === 0 && <span class="dim">None found.</span>}
      </div>
    </fieldset>
  );
}
