/** `muster discover`: writes cluster files from what the agents observe. Does not apply them. */
import { InvalidArgumentError } from "commander";
import type { CliContext, MusterCommand } from "../context/cli-context.ts";
import { listed } from "./plan-flags.ts";

interface Flags {
  readonly to?: string;
  readonly cluster?: string;
  readonly host?: readonly string[];
  readonly option?: readonly string[];
}

export function addDiscover(program: MusterCommand): void {
  program
    .command("discover")
    .summary("find the running clusters, and write their files")
    .description(
      "Asks every agent which servers run on its host, and sorts them into clusters. Prints what only you can supply, such as a login. Nothing is guessed, and nothing is applied. Exits with 1 unless every file is complete.",
    )
    .argument("[product]", "only this product; without --to its cluster file is printed")
    .option("--to <folder>", "write a NAME.yaml for each cluster there")
    .option("--cluster <name>", "the name to write into the file, if one cluster is found")
    .option("--host <host>", "only this host; with a product, even where a cluster declares it; repeatable", listed)
    .option("--option <name=value>", "an option of the product definition; repeatable", option)
    .examples([
      ["muster discover --to site/", "then: muster apply -f site/"],
      ["muster discover etcd --cluster keys > keys.yaml", "one product"],
    ])
    .perform(discover);
}

async function discover(context: CliContext, given: string | undefined, flags: Flags): Promise<number> {
  const { showDiscovery } = await import("./show-discovery.ts");
  const { sanitizeMessage } = await import("../output/text/sanitize-message.ts");
  const product = given ?? "";
  const options = Object.fromEntries((flags.option ?? []).map(split));
  const found = await (await context.fleet()).call("Discover", {
    product,
    hosts: [...(flags.host ?? [])],
    optionsJson: JSON.stringify(options),
    cluster: flags.cluster ?? "",
  });
  return showDiscovery(context, sanitizeMessage(found), { product, folder: flags.to });
}

function option(text: string, previous: readonly string[] = []): string[] {
  if (!/^[a-z][A-Za-z0-9]*=./.test(text)) throw new InvalidArgumentError("write NAME=VALUE");
  return [...previous, text];
}

/** Numbers, booleans and lists are parsed as JSON; anything else is text. */
function split(text: string): [string, unknown] {
  const at = text.indexOf("=");
  const value = text.slice(at + 1);
  try {
    return [text.slice(0, at), JSON.parse(value) as unknown];
  } catch {
    return [text.slice(0, at), value];
  }
}
