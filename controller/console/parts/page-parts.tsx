/** What most pages have. */
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { streamProblem } from "../live/tab-stream.ts";
import { Command } from "./command.tsx";
import { ProblemNote } from "./problem.tsx";

/** `tab`: what the browser's tab says. */
export function Title({ tab, children }: { readonly tab: string; readonly children: ComponentChildren }) {
  useEffect(() => {
    document.title = `${tab} · Muster`;
  }, [tab]);
  return <h1 tabIndex={-1}>{children}</h1>;
}

/** Until the first word about it has come. */
export function Loading({ what }: { readonly what: string }) {
  return streamProblem.value ? <ProblemNote problem={streamProblem.value} /> : <p class="dim">Reading {what} …</p>;
}

/** How to see the same without this page. */
export function PageFoot({ command, path }: { readonly command: string; readonly path: string }) {
  return (
    <footer class="page-foot">
      <span>The same in a terminal</span> <Command text={command} /> <a href={path}>as JSON</a>
    </footer>
  );
}

/** The way back to what this page is a part of; the key u follows it. */
export function Up({ href, children }: { readonly href: string; readonly children: ComponentChildren }) {
  return (
    <a class="up" data-up href={href}>
      <span aria-hidden="true">←</span> {children}
    </a>
  );
}

/** Short facts, each with its label. Empty ones are left out. */
export function Labelled({ facts }: { readonly facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="labelled">
      {Object.entries(facts)
        .filter(([, value]) => value)
        .map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt> <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

interface SearchFieldProps {
  readonly label: string;
  readonly value: string;
  readonly change: (text: string) => void;
}

export function SearchField({ label, value, change }: SearchFieldProps) {
  return (
    <label class="field">
      {label}
      <input type="search" value={value} maxLength={100} onInput={(event) => change(event.currentTarget.value)} />
    </label>
  );
}
