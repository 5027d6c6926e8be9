/** `muster docs`: lists or prints the pages, examples and schemas that are installed with Muster. */
import { type MusterCommand, printResult } from "../context/cli-context.ts";

export function addDocs(program: MusterCommand): void {
  program
    .command("docs")
    .summary("the manual (docs/...), examples and schemas")
    .argument("[page]", "the page or file to print")
    .examples([
      ["muster docs", "list the pages and files"],
      ["muster docs PRODUCT", "how to prepare a product"],
      ["muster docs reference/PRODUCT", "its options, commands, statements and rules"],
      ["muster docs reference/rules", "the rules, pauses and problems of all products"],
      ["muster docs examples/bi-prod.yaml > bi.yaml", "an example"],
    ])
    .perform(async (context, page: string | undefined) => {
      const { listManual, readManualPage } = await import("../manual/read-manual.ts");
      const { document, text } = page === undefined ? listManual() : readManualPage(page);
      return printResult(context, document, () => text.trimEnd());
    });
}
