/** The nodes that one phase of a stop takes down. A large tier is a map and counts, with the nodes that stand out. */
import { useState } from "preact/hooks";
import { formatCount } from "../../../shared/text.ts";
import { describeProgress } from "../../../shared/wire/step-states.ts";
import { to } from "../app/router.ts";
import type { Tier } from "../messages.ts";
import { Evidence } from "../parts/evidence.tsx";
import { Ago } from "../parts/page-parts.tsx";
import { State, signOf, toneOf } from "../parts/state.tsx";
import { type DrawnNode, findLeadingState, listNotable, MAX_DRAWN } from "./drawn-nodes.ts";
import { nameStanding } from "./facts.tsx";

const MODES: Readonly<Record<string, string>> = {
  serial: "stop one at a time",
  parallel: "stop in parallel",
  unknown: "stop in an unknown order",
};

interface OpenRun {
  readonly id: string;
  readonly phase: number;
  readonly part: string;
}

interface TierProps {
  readonly tier: Tier;
  readonly position: number | null;
  readonly nodes: readonly DrawnNode[];
  readonly run: OpenRun | null;
}

export function TierColumn({ tier: { name, mode }, position, nodes, run }: TierProps) {
  const [showsAll, setShowsAll] = useState(false);
  const [opened, setOpened] = useState("");
  const isLarge = nodes.length > MAX_DRAWN;
  const isFolded = isLarge && !showsAll;
  const notable = isFolded ? listNotable(nodes, run !== null) : [];
  // A node that somebody is reading stays, even when it no longer stands out.
  const kept = new Set([...notable.slice(0, MAX_DRAWN), ...nodes.filter(({ node }) => node === opened)]);
  const hidden = notable.filter((node) => !kept.has(node)).length;
  // During a roll, "stop in parallel" would read as what is happening.
  const showsMode = nodes.length > 1 && (run === null || run.part === "stop");
  const isCurrent = nodes.some(({ step, mark }) => step && mark !== "skipped" && mark !== "without");
  return (
    <li class={isLarge ? "tier large" : "tier"} aria-label={name} aria-current={isCurrent ? "step" : undefined}>
      <h3>
        {position !== null && <span class="position">{mode === "none" ? "–" : position}</span>} {name}
      </h3>
      <p class="dim">
        {formatCount(nodes.length, "node")} {showsMode && MODES[mode]}
      </p>
      {isLarge && <NodeMap nodes={nodes} />}
      {isLarge && (
        <button type="button" class="button small" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? "Collapse" : "Show all"} {nodes.length} nodes<span class="unseen"> of {name}</span>
        </button>
      )}
      <ul class="cards">
        {(isFolded ? [...kept] : nodes).map((node) => (
          <NodeCard key={node.node} node={node} run={run} isOpen={opened === node.node} open={setOpened} />
        ))}
      </ul>
      {hidden > 0 && <p class="hidden-nodes">Not shown: {formatCount(hidden, "more node")} to look at.</p>}
    </li>
  );
}

function NodeMap({ nodes }: { readonly nodes: readonly DrawnNode[] }) {
  const states = [...nodes.map(({ state }) => state).sort(), ...nodes.flatMap(({ mark }) => mark || []).sort()];
  return (
    <>
      <div class="node-map" aria-hidden="true">
        {nodes.map((node) => {
          const state = findLeadingState(node);
          return <i key={node.node} class={toneOf(state)} title={node.node} data-sign={signOf(state)} />;
        })}
      </div>
      <p class="counts">
        {[...Map.groupBy(states, String)].map(([state, { length }]) => (
          <span key={state}>
            <State is={state} /> {length}
          </span>
        ))}
      </p>
    </>
  );
}

interface NodeCardProps {
  readonly node: DrawnNode;
  readonly run: OpenRun | null;
  readonly isOpen: boolean;
  readonly open: (node: string) => void;
}

function NodeCard({ node: drawn, run, isOpen, open }: NodeCardProps) {
  const { node, host, roles, state, mark, step, holds, evidence, ageMs } = drawn;
  return (
    <li class={`card ${toneOf(findLeadingState(drawn))}`}>
      <button type="button" data-row aria-expanded={isOpen} onClick={() => open(isOpen ? "" : node)}>
        <span class="line">
          <strong>{node}</strong>{" "}
          {holds.map((binding) => (
            <span key={binding.name} class={binding.standing === "seen" ? "badge seen" : "badge"}>
              {nameStanding(binding)}
            </span>
          ))}
        </span>{" "}
        <span class="line">
          <State is={state} /> <Ago ms={ageMs} />
        </span>{" "}
        {roles.length > 1 && <span class="dim">{roles.join(" + ")}</span>}{" "}
        {host !== node && <span class="dim">on {host}</span>}{" "}
        {mark !== "" && (
          <span class="line mark">
            <State is={mark} /> <span>{step?.failure ? step.outcome : describeProgress(step?.progress ?? "")}</span>
          </span>
        )}
      </button>
      {isOpen && (
        <div class="card-details">
          <p class="dim">
            {roles.join(" + ")} on {host}
          </p>
          <Evidence text={evidence} />
          {run && <a href={to("runs", run.id, run.phase, node)}>Its steps in {run.id}</a>}
        </div>
      )}
    </li>
  );
}
