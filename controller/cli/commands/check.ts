/** `muster check`: validates cluster files and product definitions and prints all errors at once. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { type MusterCommand, printResult } from "../context/cli-context.ts";

export function addCheck(program: MusterCommand): void {
  program
    .command("check")
    .summary("check cluster files and product definitions")
    .description(
      "Checks cluster files, product definitions, agent.yaml and controller.yaml, without a controller. It lists every error with its line.",
    )
    .argument("<file...>", "cluster files, product definitions, or folders of them")
    .examples([
      ["muster check bi-prod.yaml", "a cluster file"],
      ["muster check site/", "the files there, also against each other"],
      ["muster check /etc/muster/products.d/etcd/product.yaml", "a product definition"],
    ])
    .perform(async (context, paths: string[]) => {
      const { checkFiles } = await import("../offline/check-file.ts");
      const { GivenFiles } = await import("../offline/given-files.ts");
      const given = new GivenFiles(paths, (line) => context.terminal.err(line));
      const checked = await checkFiles(given);
      const lines = checked.flatMap(({ file, says, warnings }) => [
        `${sanitize(file)}: ${says}`,
        ...warnings.map((warning) => `Warning: ${warning}.`),
      ]);
      const document = (given.isSingle && checked[0]) || { checked, leftOut: given.leftOut };
      return printResult(context, document, () => lines.join("\n"));
    });
}
