/** What a manual run asks of the person. A command stands alone on its line and is never wrapped, so that it can be copied. */
import type { Choice } from "../../../../shared/wire/generated/muster/controller/v1/Choice.ts";
import type { ManualCommand } from "../../../../shared/wire/generated/muster/controller/v1/ManualCommand.ts";
import type { Pause } from "../../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { wrap } from "../text/wrap.ts";

export function renderCommand(command: ManualCommand, width: number): string[] {
  const { host, user, line, repeated, needsConfirmation, confirmation, mayFail } = command;
  const when = mayFail ? "Once it has ended, even with an error" : "Once it has succeeded";
  return [
    ...(repeated ? wrap("This command was shown before. If you have already run it, do not run it again.", width) : []),
    `Run on ${host} (it runs as ${user}):`,
    `  ${line}`,
    ...(needsConfirmation
      ? [...wrap(`Muster may not see its result. ${when}, confirm it:`, width), `  ${confirmation?.command}`]
      : []),
  ];
}

export const renderOffer = ({ does, command, follows }: Choice, width: number): string[] => [
  ...wrap(`You can ${does} (${follows}):`, width),
  `  ${command}`,
];

export const renderManual = ({ commands, choices }: Run, width: number): string[] => [
  ...commands.flatMap((command) => renderCommand(command, width)),
  ...choices.flatMap((choice) => renderOffer(choice, width)),
];

/** For `muster why`: what to do next if a command has no effect that Muster recognizes. */
export function renderConfirmations({ commands }: Run, width: number): string[] {
  const lines = commands.flatMap(({ needsConfirmation, confirmation }) =>
    needsConfirmation ? [] : `  ${confirmation?.command}`,
  );
  return lines.length === 0 ? [] : [...wrap("If you have run it and Muster does not notice, say so:", width), ...lines];
}

/** What a go-ahead allows. */
export const renderNextCommands = ({ commands }: Pause): string[] =>
  [...Map.groupBy(commands, ({ line }) => line)].flatMap(([line, alike]) => [
    `After your go-ahead, Muster runs on ${alike.map(({ host }) => host).join(", ")}:`,
    `  ${line}`,
  ]);
