/** A rehearsal has the names of real clusters, so every page, tab and confirmation says that it is one. */
import icon from "../icon-rehearsal.svg";

const isRehearsal: boolean = "rehearsal" in document.documentElement.dataset;

export function nameTab(title: string): void {
  document.title = isRehearsal ? `REHEARSAL · ${title}` : title;
}

export function markTab(): void {
  nameTab(document.title);
  if (isRehearsal) document.querySelector("link[rel=icon]")?.setAttribute("href", icon);
}

export function RehearsalBanner() {
  if (!isRehearsal) return null;
  return (
    <p class="rehearsal">
      <span>
        <strong>REHEARSAL</strong> These clusters are simulated.
      </span>
    </p>
  );
}

/** Stands beside a command that changes something. */
export function RehearsalNote() {
  if (!isRehearsal) return null;
  return (
    <p class="note rehearsed">
      <strong>This is a rehearsal.</strong> The button acts on the simulator. The command below does so only if{" "}
      <code>MUSTER_CONTROLLER</code> points to this rehearsal.
    </p>
  );
}
