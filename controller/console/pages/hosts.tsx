/** The hosts: what runs on each, what is pending there, and the plans that drain, return and patch them. */

import { useMemo, useState } from "preact/hooks";
import { formatVerb } from "../../../shared/advice/format-request.ts";
import { age } from "../../../shared/duration-text.ts";
import { toSentence } from "../../../shared/text.ts";
import type { NodeList } from "../../../shared/wire/generated/muster/controller/v1/NodeList.ts";
import { useRead, useReadPart } from "../app/use-read.ts";
import { DrainedHosts } from "../fleet/drained-hosts.tsx";
import { type HostRow, HostTable } from "../fleet/host-table.tsx";
import { encoded } from "../live/api.ts";
import { nowMs } from "../live/clock.ts";
import { useStatus } from "../live/status.ts";
import type { HostInfo, Hosts, OkToStopResponse, Products, Status } from "../messages.ts";
import { encodeFilters, type Filter, Filters, LABEL_FILTER } from "../parts/filters.tsx";
import { Command, Loading, PageFoot, ProblemNote, SearchField, Title } from "../parts/page-parts.tsx";
import { sentence } from "../parts/sentence.ts";
import { linkPlan } from "../plan/plan-options.ts";

const AGAIN_MS = 5_000;
/** Each time, every agent starts a program. */
const FACTS_AGAIN_MS = 60_000;
const FACTS_PATH = "/v1/hosts?facts=true";

/** A host is shown if one of its nodes matches. */
const FILTERS: readonly Filter[] = [
  LABEL_FILTER,
  { key: "state", label: "Node state", flag: "--state", choices: ["up", "down", "stopped", "failed", "unknown"] },
  { key: "product", label: "Product", flag: "--product" },
  { key: "role", label: "Role", flag: "--role" },
  { key: "serverVersion", label: "Version", flag: "--server-version", example: "8.5" },
  { key: "needsRestart", label: "Needs a restart", flag: "--needs-restart", choices: ["yes", "no", "unknown"] },
];

const ANSWERS = ["yes", "no", "unknown"];
const INVENTORY_FILTERS: readonly Filter[] = [
  { key: "hasUpdates", label: "Has updates", flag: "--has-updates", choices: ANSWERS },
  { key: "needsReboot", label: "Needs a reboot", flag: "--needs-reboot", choices: ANSWERS },
];

export function HostsPage() {
  const status = useStatus();
  const [search, setSearch] = useState("");
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const toggle = (host: string) =>
    setChosen(chosen.includes(host) ? chosen.filter((one) => one !== host) : [...chosen, host]);
  const { value, problem } = useRead<Hosts>("/v1/hosts", AGAIN_MS);
  const facts = useRead<Hosts>(FACTS_PATH, FACTS_AGAIN_MS);
  const products = useReadPart<Products>("the products", "/v1/products")?.products ?? [];
  const ofInventory = encodeFilters(INVENTORY_FILTERS);
  const answering = useRead<Hosts>(`/v1/hosts?${ofInventory || "limit=1"}`, AGAIN_MS);
  const answered = new Set(answering.value?.hosts.map(({ host }) => host));
  const unknownHosts = answering.value?.unknownHosts ?? 0;
  const query = encodeFilters(FILTERS);
  const matching = useRead<NodeList>(`/v1/nodes?${query ? `limit=5000&${query}` : "limit=1"}`, AGAIN_MS);
  const matched = new Set(matching.value?.nodes.map(({ host }) => host));
  const readMs = useMemo(() => Date.now(), [facts.value]);
  if (problem && !value) return <ProblemNote problem={problem} />;
  if (!value) return <Loading what="the hosts" />;
  const rows = joinHosts(value.hosts, status, facts.problem ? null : facts.value, Date.now() - readMs);
  const found = rows.filter(
    ({ host, nodes, facts: own }) =>
      (query === "" || matched.has(host)) &&
      (ofInventory === "" || answered.has(host)) &&
      [host, ...nodes, own?.system, own?.kernel].join(" ").toLowerCase().includes(search.toLowerCase()),
  );
  const present = rows.filter(({ state }) => state === "PRESENT").length;
  return (
    <>
      <Title tab="Hosts">
        {present} of {rows.length} hosts are present
      </Title>
      {value.advice.map((text) => (
        <p key={text} class="note bad">
          {text}
        </p>
      ))}
      {facts.problem && (
        <p class="note warn">
          The operating systems, kernels and boot times could not be read. {sentence(facts.problem.detail)}
        </p>
      )}
      {problem && <ProblemNote problem={problem} />}
      <SearchField label="Find hosts by name, cluster, system or kernel" value={search} change={setSearch} />
      <Filters filters={[...FILTERS, ...INVENTORY_FILTERS]} />
      {answering.problem && <ProblemNote problem={answering.problem} />}
      {unknownHosts > 0 && (
        <p class="note warn">
          The filter leaves out {unknownHosts} of {rows.length} hosts, because it is not known whether they match.
        </p>
      )}
      {matching.problem && <ProblemNote problem={matching.problem} />}
      <p class="cut">Select hosts to check whether they can go down together, or to patch them in turn.</p>
      <HostTable
        rows={found.sort(worstFirst)}
        isReading={!facts.value && !facts.problem}
        undrainable={products.filter(({ canDrain }) => !canDrain).map(({ name }) => name)}
        chosen={chosen}
        toggle={toggle}
      />
      {found.length === 0 && search + query + ofInventory !== "" && <p>No host matches.</p>}
      <p class="cut dim">
        Agents check for updates and needed reboots every few hours. Where a time is a link, the answer comes from that
        patch job.
      </p>
      {chosen.length > 0 && <OkToStop key={String(chosen)} hosts={chosen} />}
      <DrainedHosts drained={rows.flatMap(({ drained }) => drained ?? [])} />
      <p class="cut">
        Add a host: <Command text="muster host add HOST" />
      </p>
      <PageFoot command="muster hosts -o wide" path={FACTS_PATH} />
    </>
  );
}

/** `read`: the answer with facts, which is `sinceMs` old. */
function joinHosts(hosts: readonly HostInfo[], status: Status | null, read: Hosts | null, sinceMs: number): HostRow[] {
  const nodes = status?.clusters.flatMap((cluster) => cluster.nodes.map((node) => ({ cluster, node }))) ?? [];
  const placed = Map.groupBy(nodes, ({ node }) => node.host);
  const factsOf = new Map(read?.hosts.map(({ host, facts }) => [host, facts]));
  return hosts.map((host) => {
    const facts = host.state === "PRESENT" ? factsOf.get(host.host) : null;
    return {
      ...host,
      facts: facts ? { ...facts, uptimeSeconds: facts.uptimeSeconds + sinceMs / 1000 } : null,
      placed: placed.get(host.host) ?? [],
    };
  });
}

function rank({ state, drained, degraded, updates, reboot, inventory, placed }: HostRow): number {
  if (state !== "PRESENT") return 0;
  if (drained || degraded) return 1;
  const answers = inventory?.runningKernel
    ? [inventory.hasUpdates, inventory.needsReboot]
    : [updates?.answer, reboot?.answer];
  return [...answers, ...placed.map(({ node }) => node.needsRestart)].includes("yes") ? 2 : 3;
}

const worstFirst = (one: HostRow, other: HostRow) => rank(one) - rank(other) || byName.compare(one.host, other.host);
const byName = new Intl.Collator("en", { numeric: true });

interface OkToStopProps {
  readonly hosts: readonly string[];
}

/** Asks whether hosts can go down together. The answer holds for that moment, so it shows its age. */
function OkToStop({ hosts }: OkToStopProps) {
  const [asked, setAsked] = useState(0);
  return (
    <div class="answer ok-to-stop">
      <div role="status">{asked > 0 && <Verdict key={asked} hosts={hosts} />}</div>
      <div class="verbs">
        <button type="button" class="main" onClick={() => setAsked(asked + 1)}>
          OK to stop?<code>muster ok-to-stop {hosts.join(" ")}</code>
        </button>
        <a class="button" href={linkPlan("patch", [], { hosts })}>
          Patch these hosts …<code>{formatVerb("patch", [], { hosts })}</code>
        </a>
      </div>
    </div>
  );
}

function Verdict({ hosts }: OkToStopProps) {
  const { value, problem } = useRead<OkToStopResponse>(`/v1/ok-to-stop?hosts=${encoded(hosts.join(","))}`);
  const askedMs = useMemo(() => performance.now(), []);
  if (problem) return <ProblemNote problem={problem} />;
  if (!value) return <p class="note">Muster is checking every node. This changes nothing.</p>;
  const { ok, reasons, notes } = value;
  return (
    <div class={`note ${ok ? "good" : "bad"}`}>
      <strong>
        {ok ? "Yes" : "No"}: {hosts.join(", ")} {ok ? "can" : "cannot"} go down{hosts.length > 1 && " together"}.
      </strong>{" "}
      <span aria-live="off">Checked {age(Math.max(0, nowMs.value - askedMs))} ago.</span>
      {ok && " The answer can change at any time. To reserve a host, drain it."}
      {reasons.map(({ cluster, rule, message, passesWhen }) => (
        <p key={`${cluster} ${rule} ${message}`}>
          <strong>{cluster}:</strong> {toSentence(message, [])} This check passes when {passesWhen}.
        </p>
      ))}
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </div>
  );
}
