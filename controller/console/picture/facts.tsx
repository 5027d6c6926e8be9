/** The head of the picture: how many nodes are up, who leads, and how many more may fail. */
import type { ComponentChildren } from "preact";
import { describeSpare, nameQuorum } from "../../../shared/wire/spare-nodes.ts";
import type { BindingStatus, ClusterStatus, Picture, Quorum } from "../messages.ts";
import { Ago } from "../parts/page-parts.tsx";
import type { DrawnNode } from "./drawn-nodes.ts";

const STANDINGS: Readonly<Record<string, string>> = {
  planned: " for this run",
  remembered: " when last seen",
  "confirmed-at-stop": " at the last stop",
};

/** Only a leader that is seen now is simply "Leader". */
export const nameStanding = ({ title, standing }: BindingStatus): string => `${title}${STANDINGS[standing] ?? ""}`;

interface FactsProps {
  readonly cluster: ClusterStatus;
  readonly picture: Picture;
  readonly nodes: readonly DrawnNode[];
}

export function Facts({ cluster, picture: { bindings, quorums, notes }, nodes }: FactsProps) {
  const states = Map.groupBy(nodes, ({ state }) => state);
  const others = [...states].flatMap(([state, { length }]) => (state === "up" ? [] : `${length} ${state}`));
  const isStoppedOnPurpose = ["stopping", "stopped", "starting"].includes(cluster.state);
  return (
    <dl class="picture-facts">
      <Fact label="Nodes" value={`${states.get("up")?.length ?? 0} of ${nodes.length} seen up`}>
        {others.sort().join(", ")}
      </Fact>
      {bindings.map((binding) => (
        <RecordedBinding key={binding.name} binding={binding} />
      ))}
      {notes.length > 0 && <Fact label={`${cluster.title} status`} value={notes.join(" · ")} />}
      {quorums.map((quorum) => (
        <QuorumFact
          key={`${quorum.title} ${quorum.roles} ${quorum.option}`}
          quorum={quorum}
          isStoppedOnPurpose={isStoppedOnPurpose}
        />
      ))}
      {quorums.length === 0 && (
        <Fact label="Quorum" value={`Not counted for ${cluster.title}`} tone="calm">
          <a href="/hosts">Check whether a host can go down</a>
        </Fact>
      )}
    </dl>
  );
}

function RecordedBinding({ binding }: { readonly binding: BindingStatus }) {
  const { node, standing, detail, ageMs } = binding;
  const missing = standing === "disagreed" ? "The nodes disagree" : "Unknown";
  const tone = standing === "seen" ? "" : node === "" ? "unknown" : "calm";
  return (
    <Fact label={nameStanding(binding)} value={node || missing} tone={tone}>
      {detail}
      {ageMs >= 0 && (
        <>
          {detail && " · "}seen <Ago ms={ageMs} />
        </>
      )}
    </Fact>
  );
}

/** More would not be counted at a glance. */
const MAX_PIPS = 15;

/** `isStoppedOnPurpose`: a cluster that is stopped has no quorum, and that is no alarm. */
function QuorumFact({ quorum, isStoppedOnPurpose }: { readonly quorum: Quorum; readonly isStoppedOnPurpose: boolean }) {
  const { members, healthy, unknown, needed, title, note, whyUnknown } = quorum;
  const { text, tone } = describeSpare(quorum);
  const fill = (at: number): string => (at < healthy ? "full" : at < healthy + unknown ? "dashed" : "");
  return (
    <Fact label={nameQuorum(quorum)} value={text} tone={tone === "bad" && isStoppedOnPurpose ? "calm" : tone}>
      {members <= MAX_PIPS && (
        <span class="pips" aria-hidden="true">
          {[...Array(members).keys()].map((at) => (
            <i key={at} class={`${fill(at)} ${at === needed && !title ? "spare" : ""}`} />
          ))}
        </span>
      )}
      {healthy} of {members} healthy{unknown > 0 && `, ${unknown} unknown`}
      {!title && `, ${needed} needed`}
      {(whyUnknown || note) && <small>{whyUnknown || note}</small>}
    </Fact>
  );
}

interface FactProps {
  readonly label: string;
  readonly value: ComponentChildren;
  readonly tone?: string;
  readonly children?: ComponentChildren;
}

function Fact({ label, value, tone, children }: FactProps) {
  return (
    <div class={tone}>
      <dt>{label}</dt>
      <dd class="value">{value}</dd>
      {children && <dd>{children}</dd>}
    </div>
  );
}
