/** The hosts, and whether their agents are heard. */
import { useRead } from "../app/use-read.ts";
import { useStatus } from "../live/status.ts";
import type { HostInfo, Hosts } from "../messages.ts";
import { Age } from "../parts/age.tsx";
import { Command } from "../parts/command.tsx";
import { Loading, PageFoot, Title } from "../parts/page-parts.tsx";
import { ProblemNote } from "../parts/problem.tsx";
import { State } from "../parts/state.tsx";

const AGAIN_MS = 5_000;

export function HostsPage() {
  useStatus();
  const { value, problem } = useRead<Hosts>("/v1/hosts", AGAIN_MS);
  if (problem && !value) return <ProblemNote problem={problem} />;
  if (!value) return <Loading what="the hosts" />;
  const present = value.hosts.filter(({ state }) => state === "PRESENT").length;
  return (
    <>
      <Title tab="Hosts">
        {present} of {value.hosts.length} hosts present
      </Title>
      {value.advice.map((text) => (
        <p key={text} class="note bad">
          {text}
        </p>
      ))}
      <ul class="rows hosts">
        {value.hosts.toSorted(worstFirst).map((host) => (
          <HostRow key={host.host} host={host} />
        ))}
      </ul>
      <p>
        Add one: <Command text="muster host add HOST" />
      </p>
      <PageFoot command="muster hosts" path="/v1/hosts" />
    </>
  );
}

const STATES: Readonly<Record<string, string>> = {
  PRESENT: "present",
  SILENT: "silent",
  REMOVED: "removed",
  NEVER_SEEN: "never seen",
  STATE_UNSPECIFIED: "unknown",
};

const worstFirst = (one: HostInfo, other: HostInfo) =>
  Number(one.state === "PRESENT") - Number(other.state === "PRESENT") || one.host.localeCompare(other.host);

function HostRow({ host: { host, state, version, nodes, ageMs, degraded } }: { readonly host: HostInfo }) {
  return (
    <li class="row">
      <span class="name">{host}</span>
      <State is={STATES[state] ?? "unknown"} />
      <span class="product">{nodes.join(", ") || "no node"}</span>
      <span class="roles">{[version, degraded].filter(Boolean).join(" · ")}</span>
      <span class="seen">
        heard <Age ms={ageMs} />
        {ageMs >= 0 && " ago"}
      </span>
    </li>
  );
}
