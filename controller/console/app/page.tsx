import { ApprovalPage } from "../pages/approval.tsx";
import { ApprovalsPage } from "../pages/approvals.tsx";
import { ClusterPage } from "../pages/cluster.tsx";
import { HistoryPage } from "../pages/history.tsx";
import { HostsPage } from "../pages/hosts.tsx";
import { NodePage } from "../pages/node.tsx";
import { OrderPage } from "../pages/order.tsx";
import { Overview } from "../pages/overview.tsx";
import { PhasePage } from "../pages/phase.tsx";
import { PlanPage } from "../pages/plan.tsx";
import { PowerPage } from "../pages/power.tsx";
import { RunPage } from "../pages/run.tsx";
import { isOrderId } from "../run/ask.ts";
import { address } from "./router.ts";

/** The page that the address names. `key` makes a new page of each cluster and run. */
export function Page() {
  const { parts } = address.value;
  const [first, one = "", two = "", three = ""] = parts;
  if (first === undefined) return <Overview />;
  if (first === "history" && parts.length === 1) return <HistoryPage />;
  if (first === "hosts" && parts.length === 1) return <HostsPage />;
  if (first === "power" && parts.length === 1) return <PowerPage />;
  if (first === "approvals" && parts.length === 1) return <ApprovalsPage />;
  if (first === "approvals" && parts.length === 2) return <ApprovalPage key={one} name={one} />;
  if (first === "clusters" && parts.length === 2) return <ClusterPage key={one} name={one} />;
  if (first === "clusters" && two === "plan" && parts.length === 4)
    return <PlanPage key={`${one} ${three}`} cluster={one} verb={three} />;
  if (first === "plan" && parts.length === 2) return <PlanPage key={one} verb={one} />;
  if (first === "runs" && isOrderId(one)) return <OrderPage key={one} id={one} />;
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
