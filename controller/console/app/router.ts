/** The address decides what is shown: each page and each node in a run has its own. */
import { signal } from "@preact/signals";

export interface Address {
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
}

export const address = signal(here());

function here(): Address {
  const parts = location.pathname.split("/").filter(Boolean).map(decodePart);
  return { parts, query: new URLSearchParams(location.search) };
}

/** A broken escape stays as it is, and then names nothing. */
function decodePart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function go(path: string, how: "push" | "replace" = "push"): void {
  if (how === "push") history.pushState(null, "", path);
  else history.replaceState(null, "", path);
  const before = address.peek().parts.join("/");
  address.value = here();
  if (address.peek().parts.join("/") !== before) scrollTo(0, 0);
}

/** The address of a page: each part is encoded. */
export const to = (...parts: readonly (string | number)[]): string =>
  `/${parts.map((part) => encodeURIComponent(part)).join("/")}`;

addEventListener("popstate", () => {
  address.value = here();
});

/** Links work as links: a new tab, a copied address, and no reload for a plain click. */
document.addEventListener("click", (event) => {
  const link = event.target instanceof Element ? event.target.closest("a") : null;
  if (!link || event.defaultPrevented || event.button !== 0 || link.target !== "" || link.hasAttribute("download"))
    return;
  if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey || link.origin !== location.origin) return;
  if (link.pathname.startsWith("/v1/") || link.hash !== "") return;
  event.preventDefault();
  go(link.pathname + link.search);
});
