/** What the API answers: the controller's messages, as JSON. */
import type { RunPhase } from "../../shared/wire/generated/muster/controller/v1/RunPhase.ts";

export type { AppliedFile } from "../../shared/wire/generated/muster/controller/v1/AppliedFile.ts";
export type { Approval } from "../../shared/wire/generated/muster/controller/v1/Approval.ts";
export type { Attention } from "../../shared/wire/generated/muster/controller/v1/Attention.ts";
export type { BindingStatus } from "../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
export type { Choice } from "../../shared/wire/generated/muster/controller/v1/Choice.ts";
export type { ClusterStatus } from "../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
export type { DrainedHost } from "../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
export type { FollowUp } from "../../shared/wire/generated/muster/controller/v1/FollowUp.ts";
export type { Gate } from "../../shared/wire/generated/muster/controller/v1/Gate.ts";
export type { HostFacts } from "../../shared/wire/generated/muster/controller/v1/HostFacts.ts";
export type { HostInfo } from "../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
export type { ListApprovalsResponse as Approvals } from "../../shared/wire/generated/muster/controller/v1/ListApprovalsResponse.ts";
export type { ListHostsResponse as Hosts } from "../../shared/wire/generated/muster/controller/v1/ListHostsResponse.ts";
export type { ListProductsResponse as Products } from "../../shared/wire/generated/muster/controller/v1/ListProductsResponse.ts";
export type { ListRunsResponse as Runs } from "../../shared/wire/generated/muster/controller/v1/ListRunsResponse.ts";
export type { LogEntry } from "../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
export type { LogPage } from "../../shared/wire/generated/muster/controller/v1/LogPage.ts";
export type { NextStep } from "../../shared/wire/generated/muster/controller/v1/NextStep.ts";
export type { NodeStatus } from "../../shared/wire/generated/muster/controller/v1/NodeStatus.ts";
export type { OkToStopResponse } from "../../shared/wire/generated/muster/controller/v1/OkToStopResponse.ts";
export type { Order } from "../../shared/wire/generated/muster/controller/v1/Order.ts";
export type { OrderPlan } from "../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
export type { OrderStep } from "../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
export type { Pause } from "../../shared/wire/generated/muster/controller/v1/Pause.ts";
export type { Pending } from "../../shared/wire/generated/muster/controller/v1/Pending.ts";
export type { Picture } from "../../shared/wire/generated/muster/controller/v1/Picture.ts";
export type { Plan } from "../../shared/wire/generated/muster/controller/v1/Plan.ts";
export type { PlannedPhase } from "../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
export type { Quorum } from "../../shared/wire/generated/muster/controller/v1/Quorum.ts";
export type { QuotedError } from "../../shared/wire/generated/muster/controller/v1/QuotedError.ts";
export type { Refusal } from "../../shared/wire/generated/muster/controller/v1/Refusal.ts";
export type { RelatedCluster } from "../../shared/wire/generated/muster/controller/v1/RelatedCluster.ts";
export type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
export type { RunInfo } from "../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
export type { RunNode } from "../../shared/wire/generated/muster/controller/v1/RunNode.ts";
export type { RunStep } from "../../shared/wire/generated/muster/controller/v1/RunStep.ts";
export type { Status } from "../../shared/wire/generated/muster/controller/v1/Status.ts";
export type { TaskInfo } from "../../shared/wire/generated/muster/controller/v1/TaskInfo.ts";
export type { TaskList } from "../../shared/wire/generated/muster/controller/v1/TaskList.ts";
export type { Tier } from "../../shared/wire/generated/muster/controller/v1/Tier.ts";
export type { Timeline } from "../../shared/wire/generated/muster/controller/v1/Timeline.ts";
export type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
export type { WindowList } from "../../shared/wire/generated/muster/controller/v1/WindowList.ts";

export type { RunPhase };

/** Who is logged in, and at which controller. */
export interface Session {
  readonly name: string;
  readonly role: string;
  readonly clusters: readonly string[];
  /** Lower roles for further clusters. */
  readonly others?: readonly { readonly role: string; readonly clusters: readonly string[] }[];
  readonly controller: string;
  readonly leads: boolean;
  /** Address of the leading controller; empty if it is this one, or unknown. */
  readonly leader: string;
}
