/** Who is logged in. A link that `muster console` printed logs in once; after that the browser's cookie does. */
import { computed, signal } from "@preact/signals";
import type { Session } from "../messages.ts";
import { ApiError, type Problem, read, send } from "./api.ts";

const LINK = "#link=";

export type Access =
  | { readonly is: "asking" }
  | { readonly is: "in"; readonly session: Session }
  /** `problem`: why the link did not work; null if there was none. */
  | { readonly is: "out"; readonly problem: Problem | null }
  | { readonly is: "away"; readonly problem: Problem };

export const access = signal<Access>({ is: "asking" });
export const session = computed(() => (access.value.is === "in" ? access.value.session : null));
/** Viewers see everything and change nothing. A role may count for some clusters only. */
export function mayApproveOn(affected: readonly string[]): boolean {
  const { role = "viewer", clusters = [] } = session.value ?? {};
  return role !== "viewer" && (clusters.length === 0 || affected.every((name) => clusters.includes(name)));
}
/** Approvers answer what others ask for, and start nothing themselves. */
export const mayActOn = (affected: readonly string[]): boolean =>
  mayApproveOn(affected) && session.value?.role !== "approver";

export const isFleetAdmin = (): boolean => session.value?.role === "admin" && session.value.clusters.length === 0;

export async function logIn(): Promise<void> {
  const { hash, pathname, search } = location;
  const link = hash.startsWith(LINK) ? hash.slice(LINK.length) : "";
  // A link works once: it must not stay in the address or its history.
  if (link !== "") history.replaceState(null, "", pathname + search);
  try {
    access.value = { is: "in", session: await (link === "" ? read<Session>("/v1/session") : begin(link)) };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { problem } = error;
    if (problem.status === 401) access.value = { is: "out", problem: link === "" ? null : problem };
    else access.value = { is: "away", problem };
  }
}

/** A used link is no reason to stay out where an earlier session is still valid. */
async function begin(link: string): Promise<Session> {
  try {
    return await send<Session>("/v1/session", { link });
  } catch (error) {
    return await read<Session>("/v1/session").catch(() => {
      throw error;
    });
  }
}

/** Asked again when the leader may have changed. */
export async function renewSession(): Promise<void> {
  const current = await read<Session>("/v1/session").catch(() => null);
  if (current) access.value = { is: "in", session: current };
}

/** A standby may take over at any time. */
const STANDBY_AGAIN_MS = 3_000;
setInterval(() => {
  if (!document.hidden && session.value?.leads === false) void renewSession();
}, STANDBY_AGAIN_MS);
