/** Who is logged in. A link that `muster console` printed logs in once, as does single sign-on; after that the browser's cookie does. */
import { computed, signal } from "@preact/signals";
import { go } from "../app/router.ts";
import type { Session } from "../messages.ts";
import { endSession, isSessionRefused, isUnanswered, type Problem, problemOf, read, send } from "./api.ts";

const LINK = "#link=";
/** Where the provider sends the browser back to. */
const SIGN_ON_PAGE = "/login";
const WANTED_PAGE = "muster-page";
const AGAIN_MS = 3_000;

export type Access =
  | { readonly is: "asking" }
  | { readonly is: "in"; readonly session: Session }
  /** `problem`: why the link did not work; null if there was none. */
  | { readonly is: "out"; readonly problem: Problem | null }
  | { readonly is: "away"; readonly problem: Problem };

export const access = signal<Access>({ is: "asking" });
export const session = computed(() => (access.value.is === "in" ? access.value.session : null));

function hasRoleOn(affected: readonly string[], roles: readonly string[]): boolean {
  const grants = session.value ? [session.value, ...(session.value.others ?? [])] : [];
  const own = grants.filter(({ role }) => roles.includes(role));
  const counts = (name: string): boolean =>
    own.some(({ clusters }) => clusters.length === 0 || clusters.includes(name));
  return own.length > 0 && affected.every(counts);
}

/** Viewers see everything and change nothing. A role may count for some clusters only. */
export const mayApproveOn = (affected: readonly string[]): boolean =>
  hasRoleOn(affected, ["approver", "operator", "admin"]);
/** Approvers answer what others ask for, and start nothing themselves. */
export const mayActOn = (affected: readonly string[]): boolean => hasRoleOn(affected, ["operator", "admin"]);

export const isFleetAdmin = (): boolean => session.value?.role === "admin" && session.value.clusters.length === 0;

/** The secret of a link that the controller has not answered yet. */
let link = "";

export async function logIn(): Promise<void> {
  const { hash, pathname, search } = location;
  if (pathname === SIGN_ON_PAGE) return await finishSignOn(search);
  if (hash.startsWith(LINK)) {
    link = hash.slice(LINK.length);
    // A link works once: it must not stay in the address or its history.
    history.replaceState(null, "", pathname + search);
  }
  try {
    enter(await (link === "" ? read<Session>("/v1/session") : begin(link)));
  } catch (error) {
    const problem = problemOf(error);
    if (problem.status === 401) access.value = { is: "out", problem: link === "" ? null : problem };
    else {
      access.value = { is: "away", problem: { ...problem, remedy: "This page keeps trying." } };
      setTimeout(logIn, AGAIN_MS);
      return;
    }
  }
  link = "";
}

// A link that is pasted into an open tab changes only the fragment, and loads nothing.
addEventListener("hashchange", () => {
  if (location.hash.startsWith(LINK)) void logIn();
});

function enter(current: Session): void {
  access.value = { is: "in", session: current };
  isSessionRefused.value = false;
}

/** Leaves for the provider, unless that cannot be reached. */
export async function beginSignOn(): Promise<void> {
  try {
    const { url } = await send<{ url: string }>("login", "/v1/sign-on", {});
    sessionStorage.setItem(WANTED_PAGE, location.pathname + location.search);
    location.assign(url);
  } catch (error) {
    showLoggedOut(error);
  }
}

async function finishSignOn(query: string): Promise<void> {
  const wanted = sessionStorage.getItem(WANTED_PAGE) ?? "/";
  // The provider's answer must not stay in the address or its history.
  go(/^\/(?![/\\])/.test(wanted) ? wanted : "/", "replace");
  try {
    enter(await send<Session>("login", "/v1/sign-on/finish", { query }).catch(findSessionIfUnanswered));
  } catch (error) {
    showLoggedOut(error);
  }
}

/** An answer that was cut off may have set the cookie all the same. */
async function findSessionIfUnanswered(error: unknown): Promise<Session> {
  if (!isUnanswered(problemOf(error))) throw error;
  return await findSession(error);
}

/** Rejects with the login's own error if this browser has no session. */
const findSession = (error: unknown): Promise<Session> =>
  read<Session>("/v1/session").catch(() => {
    throw error;
  });

function showLoggedOut(error: unknown): void {
  access.value = { is: "out", problem: problemOf(error) };
}

/** Loads the page again, so that nothing of the session stays in it. Rejects if the session has not ended. */
export async function logOut(): Promise<void> {
  await endSession().catch(async (error: unknown) => {
    // The answer may have been lost after the session had ended.
    const check = await read("/v1/session").then(() => null, problemOf);
    if (check?.status !== 401) throw error;
  });
  location.assign("/");
}

/** A used link is no reason to stay out where an earlier session is still valid. */
const begin = (secret: string): Promise<Session> =>
  send<Session>("login", "/v1/session", { link: secret }).catch(findSession);

/** Asked again when the leader may have changed. */
export async function renewSession(): Promise<void> {
  const current = await read<Session>("/v1/session").catch(() => null);
  if (current) enter(current);
}

// At any time a standby may take over, and the person may log in again in another tab.
setInterval(() => {
  if (!document.hidden && session.value && (!session.value.leads || isSessionRefused.value)) void renewSession();
}, AGAIN_MS);
