/** Guards everything that a command writes: no text of a user, a file or a host can control the terminal, also in JSON. */
import { escapeControls } from "../../../shared/text.ts";
import { COLOUR_CODES } from "../output/text/style.ts";
import type { Terminal } from "./terminal.ts";

export function escapeOutput(terminal: Terminal): Terminal {
  // The codes stand at the odd positions.
  const clean = (text: string): string =>
    terminal.style().colour
      ? text
          .split(COLOUR_CODES)
          .map((part, i) => (i % 2 === 1 ? part : escapeControls(part)))
          .join("")
      : escapeControls(text);
  return {
    ...terminal,
    get rows() {
      return terminal.rows;
    },
    out: (text) => terminal.out(clean(text)),
    err: (text) => terminal.err(clean(text)),
    show: (text, to) => terminal.show(clean(text), to),
    ask: (question, signal) => terminal.ask(clean(question), signal),
    askLine: (question) => terminal.askLine(clean(question)),
    screen: () => {
      const screen = terminal.screen();
      return { draw: (text) => screen.draw(clean(text)), done: () => screen.done() };
    },
  };
}
