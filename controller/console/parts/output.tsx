/** What a command or a server wrote. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { QuotedError } from "../messages.ts";

/** It opens at its end, where a command says why it failed. */
export function Output({ lines }: { readonly lines: readonly string[] }) {
  const box = useRef<HTMLPreElement>(null);
  const text = lines.join("\n");
  useLayoutEffect(() => box.current?.scrollTo(0, box.current.scrollHeight), [text]);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard.
    <pre ref={box} class="output" tabIndex={0}>
      {text}
    </pre>
  );
}

export function ErrorQuote({ error: { source, place, text } }: { readonly error: Omit<QuotedError, "quote"> }) {
  return (
    <p class="error-quote">
      <strong>
        <span aria-hidden="true">✖</span> The {source} on {place} says
      </strong>{" "}
      <samp>{text}</samp>
    </p>
  );
}

/** For a text that stands below the error that it quotes. */
export const omitQuote = (text: string, error: QuotedError | null | undefined): string =>
  error ? text.replace(error.quote, "") : text;
