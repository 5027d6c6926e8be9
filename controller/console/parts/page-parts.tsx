/** What most pages have. */

import { computed, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { age } from "../../../shared/duration-text.ts";
import { nameTab } from "../app/rehearsal.tsx";
import { isSessionRefused, type Problem } from "../live/api.ts";
import { session } from "../live/session.ts";
import { lostConnection, silenceMs, streamProblem } from "../live/tab-stream.ts";
import { sentence } from "./sentence.ts";
import { toneOf } from "./state.tsx";

/** `tab`: what the browser's tab says. */
export function Title({ tab, children }: { readonly tab: string; readonly children: ComponentChildren }) {
  useEffect(() => {
    nameTab(`${tab} · Muster`);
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
      <span>In a terminal:</span> <Command text={command} /> <a href={path}>View as JSON</a>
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

/** Shows nothing for a failed read while the top of the page says why all reads fail. */
export function ProblemNote({ problem }: { readonly problem: Problem }) {
  if (problem.isRetried && session.value && (lostConnection.value || isSessionRefused.value)) return null;
  return (
    <div class="note bad" role="alert">
      <strong>{problem.title}.</strong> {sentence(problem.detail)} {problem.remedy}
    </div>
  );
}

const SILENT_MS = 2_000;

/** Since the newest word nothing is known: ages grow by themselves when the controller is silent. */
const unheardMs = computed(() => ((silenceMs.value ?? 0) > SILENT_MS ? (silenceMs.value ?? 0) : 0));

/** How old an observation is. `ms`: when its message was written; below 0 it was never seen. */
export function Age({ ms }: { readonly ms: number }) {
  return <span class={ms < 0 ? "age never" : "age"}>{ms < 0 ? "never" : age(ms + unheardMs.value)}</span>;
}

/** "3 s ago", or "never". */
export function Ago({ ms }: { readonly ms: number }) {
  return (
    <span class="ago">
      <Age ms={ms} />
      {ms >= 0 && " ago"}
    </span>
  );
}

interface StepProgressProps {
  readonly finished: number;
  readonly all: number;
  /** The state of the job. */
  readonly state: string;
}

export function StepProgress({ finished, all, state }: StepProgressProps) {
  return (
    <label class={`step-progress ${toneOf(state)}`}>
      <progress max={all} value={finished} />
      <span>
        {finished} of {all} steps
      </span>
    </label>
  );
}

const SHOWN_MS = 1_500;

/** A command line that does or shows the same in a terminal. */
export function Command({ text }: { readonly text: string }) {
  const copied = useSignal(false);
  const copy = async () => {
    await navigator.clipboard.writeText(text);
    copied.value = true;
    setTimeout(() => {
      copied.value = false;
    }, SHOWN_MS);
  };
  return (
    <span class="command">
      <code>{text}</code>
      <button type="button" class="copy" aria-label={`Copy: ${text}`} onClick={copy}>
        {copied.value ? "copied" : "copy"}
      </button>
    </span>
  );
}
