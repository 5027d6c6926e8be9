/** The base of every command of Muster's programs. Commander alone would keep the last value of a repeated flag, and say nothing. */
import { Command, type Option } from "commander";

/** Repeatable flags whose values may be settings, as in `--set graceful=true` and `--override onHeld=cancel`. */
const TAKES_SETTINGS = /<(name=value|rule)>/;

/** A flag either collects its values in a list, or refuses a second value that differs. An instance parses one command line. */
export class StrictCommand extends Command {
  override createCommand(name?: string): StrictCommand {
    return new StrictCommand(name);
  }

  override addOption(option: Option): this {
    super.addOption(option);
    const given = new Map<string, string>();
    return this.on(`option:${option.name()}`, (value?: string) => {
      if (typeof value !== "string") return;
      const setting = TAKES_SETTINGS.test(option.flags) ? /^([^=]+)=/.exec(value)?.[1] : undefined;
      if (!setting && Array.isArray(this.getOptionValue(option.attributeName()))) return;
      const subject = setting ? `${option.long} ${setting}` : `${option.long}`;
      const earlier = given.get(subject) ?? value;
      if (earlier !== value)
        this.error(`error: ${subject} takes one value, but got "${earlier}" and "${value}": keep one of them`);
      given.set(subject, value);
    });
  }
}
