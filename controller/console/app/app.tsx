/** The frame around every page: where one can go, how old the newest word is, and the page that the address names. */

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { age } from "../../../shared/duration-text.ts";
import { problemOf } from "../live/api.ts";
import { access, logOut, session } from "../live/session.ts";
import { isStale, silenceMs, streamProblem } from "../live/tab-stream.ts";
import { reportFailure } from "../live/use-change.ts";
import type { Session } from "../messages.ts";
import { ApprovalPage } from "../pages/approval.tsx";
import { ApprovalsPage } from "../pages/approvals.tsx";
import { ClusterPage } from "../pages/cluster.tsx";
import { ClusterFilePage } from "../pages/cluster-file.tsx";
import { HistoryPage } from "../pages/history.tsx";
import { HostsPage } from "../pages/hosts.tsx";
import { JobPage } from "../pages/job.tsx";
import { NodePage } from "../pages/node.tsx";
import { Overview } from "../pages/overview.tsx";
import { PhasePage } from "../pages/phase.tsx";
import { PlanPage } from "../pages/plan.tsx";
import { PowerPage } from "../pages/power.tsx";
import { RunPage } from "../pages/run.tsx";
import { ProblemNote } from "../parts/page-parts.tsx";
import { isJobId } from "../run/ask-button.tsx";
import { announce, announced } from "./announce.ts";
import { ConnectionNotes } from "./connection-notes.tsx";
import { Help, helpOpen } from "./help.tsx";
import { LoggedOut } from "./logged-out.tsx";
import { RehearsalBanner } from "./rehearsal.tsx";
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
        Skip to content
      </a>
      <header class="top">
        <RehearsalBanner />
        <a class="brand" href="/">
          <Sign /> Muster
        </a>
        {value.is === "in" && <Places />}
        {value.is === "in" && <Freshness />}
        {value.is === "in" && <User session={value.session} />}
        {value.is === "in" && <LogOut />}
        <button type="button" class="help-button" aria-label="Keys and help" onClick={toggleHelp}>
          ?
        </button>
      </header>
      <main id="main" class={isStale.value ? "outdated" : undefined} tabIndex={-1}>
        <ConnectionNotes />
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

function User({ session: { name, role, clusters } }: { readonly session: Session }) {
  const rights = clusters.length > 0 ? `${role} of ${clusters.join(", ")}` : role;
  return (
    <span class="user" title={`${name || "root"}, ${rights}`}>
      <span class="unseen">Logged in as </span>
      <b>{name || "root"}</b> <span class="dim">{rights}</span>
    </span>
  );
}

function LogOut() {
  const isBusy = useSignal(false);
  const leave = async (): Promise<void> => {
    isBusy.value = true;
    await logOut().catch((error: unknown) => reportFailure("Log out", problemOf(error)));
    isBusy.value = false;
  };
  return (
    <button type="button" class="button small log-out" disabled={isBusy.value} onClick={leave}>
      Log out
    </button>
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

/** Says how old the newest word from the controller is, and says it loudly when it is too old to be believed. */
function Freshness() {
  const silent = silenceMs.value;
  const stale = isStale.value;
  useEffect(() => {
    return () => {
      if (stale) announce("Reconnected to the controller.");
    };
  }, [stale]);
  if (silent === null)
    return (
      <span class={streamProblem.value ? "fresh stale" : "fresh"}>
        {streamProblem.value ? "not connected" : "connecting"}
      </span>
    );
  const since = age(Math.floor(silent / 1_000) * 1_000);
  return (
    <span class={stale ? "fresh stale" : "fresh"}>
      {stale ? "no update for " : "updated "}
      <b>{since}</b>
      {!stale && " ago"}
    </span>
  );
}

/** A standby shows everything and changes nothing: this leads on to the controller that leads. */
function LeaderNote() {
  const now = session.value;
  if (!now || now.leads) return null;
  const path = encodeURIComponent(`/${address.value.parts.map(encodeURIComponent).join("/")}`);
  return (
    <p class="note warn" role="status">
      {now.controller} is a standby controller, so you cannot change anything here.{" "}
      {now.leader !== "" && <a href={`/v1/leader?path=${path}`}>Open the leading controller</a>}
    </p>
  );
}

const LISTS = new Map([
  ["history", HistoryPage],
  ["hosts", HostsPage],
  ["power", PowerPage],
  ["approvals", ApprovalsPage],
]);

/** The page that the address names. `key` makes a new page of each cluster and run. */
function Page() {
  const { parts } = address.value;
  const [first, one = "", two = "", three = ""] = parts;
  if (first === undefined) return <Overview />;
  const List = parts.length === 1 && LISTS.get(first);
  if (List) return <List />;
  if (first === "approvals" && parts.length === 2) return <ApprovalPage key={one} name={one} />;
  if (first === "clusters" && parts.length === 2) return <ClusterPage key={one} name={one} />;
  if (first === "clusters" && two === "file" && parts.length === 3) return <ClusterFilePage key={one} name={one} />;
  if (first === "clusters" && two === "plan" && parts.length === 4)
    return <PlanPage key={`${one} ${three}`} cluster={one} verb={three} />;
  if (first === "plan" && parts.length === 2) return <PlanPage key={one} verb={one} />;
  if (first === "runs" && isJobId(one)) return <JobPage key={one} id={one} />;
  if (first === "runs" && parts.length === 2) return <RunPage key={one} id={one} />;
  if (first === "runs" && parts.length === 3) return <PhasePage key={`${one} ${two}`} run={one} index={Number(two)} />;
  if (first === "runs" && parts.length === 4) return <NodePage key={`${one} ${three}`} run={one} node={three} />;
  return (
    <>
      <h1 tabIndex={-1}>There is no such page</h1>
      <p>
        <a href="/">Clusters</a>
      </p>
    </>
  );
}
