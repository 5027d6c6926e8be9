/** One cluster: its picture, what can be done with it, its open run, its nodes, and what was run before. */

import { formatVerb } from "../../../shared/advice/format-request.ts";
import { omitState } from "../../../shared/text.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { to } from "../app/router.ts";
import { useReadPart } from "../app/use-read.ts";
import { AttentionList, MutedList } from "../fleet/attention-list.tsx";
import { ClusterState, HealthNotes } from "../fleet/cluster-state.tsx";
import { ClusterTasks } from "../fleet/cluster-tasks.tsx";
import { DrainedHosts } from "../fleet/drained-hosts.tsx";
import { NodeTable } from "../fleet/node-table.tsx";
import { encoded } from "../live/api.ts";
import { mayActOn } from "../live/session.ts";
import { useStatus } from "../live/status.ts";
import type { ClusterStatus, Products, Runs, WindowList } from "../messages.ts";
import { Loading, PageFoot, Title, Up } from "../parts/page-parts.tsx";
import { dateAndTime } from "../parts/sentence.ts";
import { State, toneOf } from "../parts/state.tsx";
import { ClusterPicture } from "../picture/cluster-picture.tsx";
import { OpenJobs, RunList } from "../run/run-list.tsx";

const EARLIER = 8;
const AGAIN_MS = 10_000;

export function ClusterPage({ name }: { readonly name: string }) {
  const status = useStatus(name);
  const cluster = status?.clusters.find((one) => one.name === name);
  const products = useReadPart<Products>("the available actions", "/v1/products");
  const runs = useReadPart<Runs>("the earlier runs", `/v1/runs?cluster=${encoded(name)}&limit=${EARLIER}`, AGAIN_MS);
  if (!status || !cluster) return <Loading what={name} />;
  const attention = status.attention.filter((one) => one.cluster === name && one.reason !== "debt");
  const verbs = products?.products.find((product) => product.name === cluster.product)?.verbs ?? [];
  return (
    <>
      <Up href="/">Clusters</Up>
      <div class="title-line">
        <Title tab={name}>{name}</Title>
        <ClusterState of={cluster} />
      </div>
      <p class="about">
        {[cluster.title, cluster.description, ...Object.entries(cluster.labels).map((label) => label.join("="))]
          .filter(Boolean)
          .join(" · ")}{" "}
        · <a href={to("clusters", name, "file")}>Cluster file</a>
      </p>
      <AttentionList attention={attention} status={status} />
      <MutedList muted={status.muted.filter((one) => one.cluster === name)} />
      <HealthNotes cluster={cluster} />
      {cluster.run !== "" && !attention.some(({ reason }) => reason === "run-paused") && <OpenRun cluster={cluster} />}
      <ClusterPicture status={status} />
      {cluster.run === "" && <Verbs cluster={name} verbs={[...verbs, "patch"]} />}
      {cluster.autostart && cluster.autostart.state !== "blocked" && (
        <p class={cluster.autostart.state === "ready" ? "dim" : "note busy"}>Autostart: {cluster.autostart.sentence}</p>
      )}
      <Debts cluster={cluster} />
      <NextWindows cluster={name} />
      <OpenJobs cluster={name} />
      <DrainedHosts drained={status.drained.filter(({ clusters }) => clusters.includes(name))} />
      <h2>Nodes</h2>
      <NodeTable cluster={cluster} />
      <ClusterTasks cluster={name} />
      {runs && runs.runs.length > 0 && (
        <>
          <h2>Earlier runs</h2>
          <RunList runs={runs.runs} />
          <a class="more" href={`/history?cluster=${encoded(name)}`}>
            All runs of {name}
          </a>
        </>
      )}
      <PageFoot command={`muster status ${name}`} path={`/v1/status?cluster=${encoded(name)}`} />
    </>
  );
}

/** Each leads to a plan: nothing is changed before that was seen and the name typed. */
function Verbs({ cluster, verbs }: { readonly cluster: string; readonly verbs: readonly string[] }) {
  return (
    <div class="verbs pairs">
      {verbs.map((verb) => (
        <a key={verb} class="button" href={to("clusters", cluster, "plan", verb)}>
          <span class="verb">{verb}</span> …
          <code>{formatVerb(readVerb(verb), cluster, { nodes: verb === "quiesce" ? ["NODE"] : [] })}</code>
        </a>
      ))}
      <span class="dim">
        {mayActOn([cluster])
          ? "Each button shows a plan first."
          : "You can see the plans, but your role cannot start them."}
      </span>
    </div>
  );
}

function OpenRun({ cluster: { run, runState, runSentence } }: { readonly cluster: ClusterStatus }) {
  return (
    <a class={`note open ${toneOf(runState)}`} href={to("runs", run)}>
      <strong>{run}</strong> <State is={runState} /> {omitState(runState, runSentence)}
    </a>
  );
}

/** What a stop has switched off is no news while the whole cluster is down or a run is working on it. */
function Debts({ cluster: { debts, state, run: openRun } }: { readonly cluster: ClusterStatus }) {
  if (debts.length === 0 || state === "stopped" || openRun !== "") return null;
  return (
    <div class="note warn">
      <p>The next start of the cluster or return of the host reverses these changes:</p>
      {debts.map(({ node, what, leftAs, sinceMs, run }) => (
        <p key={`${node} ${what}`}>
          <strong>{node}:</strong> {leftAs} (<a href={to("runs", run)}>{run}</a>, {dateAndTime(sinceMs)})
        </p>
      ))}
    </div>
  );
}

const WINDOWS_AGAIN_MS = 30_000;

/** A cluster's maintenance windows, in its own time zone. */
function NextWindows({ cluster }: { readonly cluster: string }) {
  const value = useReadPart<WindowList>(
    "the maintenance windows",
    `/v1/clusters/${encoded(cluster)}/windows`,
    WINDOWS_AGAIN_MS,
  );
  if (!value) return null;
  const { zone, openNow, windows } = value;
  const [first] = windows;
  if (!first) return <p class="note warn">No further maintenance window is scheduled.</p>;
  // Nothing restricts this cluster.
  if (openNow && first.closesMs === 0) return null;
  const formatEnd = (ms: number) => (ms === 0 ? "further notice" : formatInZone(ms, zone));
  return (
    <details class="options">
      <summary>
        {openNow
          ? `Maintenance window open until ${formatEnd(first.closesMs)}`
          : `Next maintenance window: ${formatInZone(first.opensMs, zone)}`}
      </summary>
      <ul>
        {windows.map(({ opensMs, closesMs }) => (
          <li key={opensMs}>
            {formatInZone(opensMs, zone)} until {formatEnd(closesMs)}
          </li>
        ))}
      </ul>
    </details>
  );
}

function formatInZone(ms: number, timeZone: string): string {
  const day = { weekday: "short", day: "numeric", month: "short", year: "numeric" } as const;
  const time = { hour: "2-digit", minute: "2-digit", timeZoneName: "short" } as const;
  try {
    return new Date(ms).toLocaleString("en-GB", { ...day, ...time, timeZone });
  } catch {
    // The browser may know fewer zones than the controller.
    return new Date(ms).toUTCString();
  }
}
