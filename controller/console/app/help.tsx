/** Single keys, and the dialog that lists them. They can be turned off, because speech input types them by accident. */
import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { session } from "../live/session.ts";
import { go } from "./router.ts";

const KEYS: readonly (readonly [keys: string, does: string])[] = [
  ["?", "show or close this list"],
  ["g c", "go to Clusters"],
  ["g h", "go to History"],
  ["g o", "go to Hosts"],
  ["g p", "go to Power"],
  ["j  k", "move to the next or previous row or node"],
  ["Enter", "open the row or node"],
  ["u", "go up from a node to its run, or from a run to its cluster"],
  ["p", "pause the run that is shown"],
  ["1 … 9", "pick one of the choices of a paused run"],
  ["Esc", "close a dialog"],
];

const STORED = "muster-keys-off";
const TOGETHER_MS = 1_000;

export const helpOpen = signal(false);
const keysOff = signal(localStorage.getItem(STORED) !== null);

function turnKeys(off: boolean): void {
  keysOff.value = off;
  if (off) localStorage.setItem(STORED, "1");
  else localStorage.removeItem(STORED);
}

const PLACES: Readonly<Record<string, string>> = { c: "/", h: "/history", o: "/hosts", p: "/power" };
let first = { key: "", atMs: 0 };

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
  if (event.key === "?") {
    helpOpen.value = !helpOpen.value;
    event.preventDefault();
    return;
  }
  if (keysOff.value || document.querySelector("dialog[open]")) return;
  const place = first.key === "g" && event.timeStamp - first.atMs < TOGETHER_MS ? PLACES[event.key] : undefined;
  first = { key: event.key, atMs: event.timeStamp };
  if (place !== undefined) go(place);
  else if (event.key === "j" || event.key === "k") moveRow(event.key === "j" ? 1 : -1);
  else if (event.key === "u") document.querySelector<HTMLAnchorElement>("[data-up]")?.click();
  else if (!pressed(event.key)) return;
  event.preventDefault();
});

/** A button names its key: `data-key`. */
function pressed(key: string): boolean {
  const button = [...document.querySelectorAll<HTMLButtonElement>("[data-key]")].find(
    (one) => one.dataset.key === key && !one.disabled,
  );
  button?.focus();
  button?.click();
  return button !== undefined;
}

function moveRow(by: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>("[data-row]")].filter((row) => row.checkVisibility());
  const at = rows.indexOf(document.activeElement as HTMLElement);
  const next = rows[at < 0 ? (by > 0 ? 0 : rows.length - 1) : Math.min(rows.length - 1, Math.max(0, at + by))];
  next?.focus();
}

const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && target.matches("input:not([type=checkbox], [type=radio]), textarea, select");

export function Help() {
  const dialog = useRef<HTMLDialogElement>(null);
  const open = helpOpen.value;
  useEffect(() => {
    if (open) dialog.current?.showModal();
    else dialog.current?.close();
  }, [open]);
  const close = () => {
    helpOpen.value = false;
  };
  return (
    <dialog ref={dialog} aria-labelledby="help-title" onClose={close}>
      <h2 id="help-title">Keyboard shortcuts</h2>
      <dl class="keys">
        {KEYS.map(([keys, does]) => (
          <div key={keys}>
            <dt>{keys.split(/(?<=\S) +/).map((key) => (key === "…" ? " … " : <kbd key={key}>{key}</kbd>))}</dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <label class="check">
        <input type="checkbox" checked={keysOff.value} onChange={(event) => turnKeys(event.currentTarget.checked)} />{" "}
        Turn off all shortcuts except ?
      </label>
      {session.value && (
        <p class="dim">
          You are {session.value.name || "root on this host"} ({session.value.role}), logged in to the controller{" "}
          {session.value.controller}.
        </p>
      )}
      <button type="button" onClick={close}>
        Close
      </button>
    </dialog>
  );
}
