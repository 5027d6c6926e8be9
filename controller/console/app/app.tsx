/** The frame around every page: where one can go, how old the newest word is, and the page that the address names. */
import { useEffect } from "preact/hooks";
import { access } from "../live/session.ts";
import { LoggedOut } from "../pages/logged-out.tsx";
import { ProblemNote } from "../parts/problem.tsx";
import { announced } from "./announce.ts";
import { Freshness } from "./freshness.tsx";
import { Help } from "./help.tsx";
import { helpOpen } from "./keyboard.ts";
import { LeaderNote } from "./leader-note.tsx";
import { Page } from "./page.tsx";
import { address } from "./router.ts";

const PLACES = [
  { path: "/", name: "Clusters", holds: ["clusters", "runs", "approvals"] },
  { path: "/history", name: "History", holds: ["history"] },
  { path: "/hosts", name: "Hosts", holds: ["hosts"] },
  { path: "/power", name: "Power", holds: ["power"] },
] as const;

export function App() {
  const { value } = access;
  return (
    <>
      <a class="skip" href="#main">
        Skip to the page
      </a>
      <header class="top">
        <a class="brand" href="/">
          <Sign /> Muster
        </a>
        {value.is === "in" && <Places />}
        {value.is === "in" && <Freshness />}
        <button type="button" class="help-button" aria-label="Keys and help" onClick={toggleHelp}>
          ?
        </button>
      </header>
      <main id="main" tabIndex={-1}>
        <LeaderNote />
        {value.is === "in" && <Shown />}
        {value.is === "out" && <LoggedOut problem={value.problem} />}
        {value.is === "away" && <ProblemNote problem={value.problem} />}
      </main>
      <Help />
      <div class="unseen" role="status" aria-live="polite">
        {announced.value}
      </div>
    </>
  );
}

const toggleHelp = () => {
  helpOpen.value = !helpOpen.value;
};

/** After a change of page, a screen reader goes on at its title. */
function Shown() {
  const path = address.value.parts.join("/");
  useEffect(() => {
    if (document.activeElement === document.body) document.querySelector<HTMLElement>("h1")?.focus();
  }, [path]);
  return <Page />;
}

function Places() {
  const [first = "clusters"] = address.value.parts;
  return (
    <nav aria-label="Pages">
      {PLACES.map(({ path, name, holds }) => (
        <a key={path} href={path} aria-current={(holds as readonly string[]).includes(first) ? "page" : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}

/** Nodes that stand in a row, one of them not yet. */
function Sign() {
  return (
    <svg viewBox="0 0 22 14" width="22" height="14" aria-hidden="true">
      <path d="M1 1h5v5H1zM8 1h5v5H8zM15 1h5v5h-5zM1 8h5v5H1zM8 8h5v5H8z" fill="currentColor" />
      <path class="last" d="M15 8h5v5h-5z" />
    </svg>
  );
}
