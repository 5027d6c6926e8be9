/** A cluster at a glance: what stands in front of it, its nodes in the order of a stop, and what it needs. */
import { to } from "../app/router.ts";
import { ClusterState } from "../fleet/cluster-state.tsx";
import { isStale } from "../live/tab-stream.ts";
import type { Picture, RelatedCluster, Status } from "../messages.ts";
import { State } from "../parts/state.tsx";
import { drawNodes, forgetStates } from "./drawn-nodes.ts";
import { Facts } from "./facts.tsx";
import { TierColumn } from "./tier.tsx";

/** `status`: of one cluster. */
export function ClusterPicture({ status }: { readonly status: Status }) {
  const [reported] = status.clusters;
  if (!reported || !status.picture) return null;
  const [cluster, picture] = isStale.value ? forgetStates(reported, status.picture) : [reported, status.picture];
  const { tiers, run, proxies, needs, neededBy } = picture;
  const isRolling = run?.part === "roll";
  const nodes = drawNodes(cluster, picture, status.drained);
  return (
    <section class="picture" aria-label={`Picture of ${cluster.name}`}>
      <Facts cluster={cluster} picture={picture} nodes={[...nodes.values()]} />
      <Related title="Needed by" clusters={neededBy} />
      {proxies.length > 0 && <Proxies proxies={proxies} />}
      <div class="picture-caption">
        <h2>Nodes now{isRolling ? "" : ", in the order of a stop"}</h2>
        {run && (
          <p>
            <State is={cluster.runState} />{" "}
            <a href={to("runs", cluster.run, run.phase)}>
              <span class="verb">{run.part}</span>: {run.name}
            </a>
          </p>
        )}
      </div>
      <ol class="tiers">
        {tiers.map((tier, at) => (
          <TierColumn
            key={tier.name}
            tier={tier}
            position={isRolling ? null : at + 1}
            nodes={tier.nodes.flatMap((name) => nodes.get(name) ?? [])}
            run={run && { id: cluster.run, phase: run.phase, part: run.part }}
          />
        ))}
      </ol>
      <Related title="Needs" clusters={needs} />
    </section>
  );
}

function Related({ title, clusters }: { readonly title: string; readonly clusters: readonly RelatedCluster[] }) {
  if (clusters.length === 0) return null;
  return (
    <div class="neighbours">
      <h2>{title}</h2>
      <ul aria-label={title}>
        {clusters.map((cluster) => (
          <li key={cluster.name}>
            {cluster.declared > 0 ? <a href={to("clusters", cluster.name)}>{cluster.name}</a> : <b>{cluster.name}</b>}{" "}
            <ClusterState of={cluster} /> <span class="dim">{describeRelated(cluster)}</span>
          </li>
        ))}
      </ul>
    </div>
  );
}

function describeRelated({ title, up, declared }: RelatedCluster): string {
  if (declared === 0) return "Muster has no usable file for it";
  return isStale.value ? title : `${title}, ${up} of ${declared} up`;
}

function Proxies({ proxies }: Pick<Picture, "proxies">) {
  return (
    <div class="neighbours">
      <h2>Proxies</h2>
      <ul aria-label="Proxies">
        {proxies.map(({ name, product, host, agentReports }) => (
          <li key={name}>
            <b>{name}</b>{" "}
            <span class="dim">
              {product} on {host}
            </span>{" "}
            {!agentReports && <State is="agent not reporting" />}
          </li>
        ))}
      </ul>
      <p class="dim">Their health is not shown here. Plans and runs check it.</p>
    </div>
  );
}
