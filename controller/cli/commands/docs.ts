/** `muster docs`: lists or prints the pages, examples and schemas that are installed with Muster. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { MusterError } from "../../../shared/errors.ts";
import { type MusterCommand, printResult } from "../context/cli-context.ts";

export function addDocs(program: MusterCommand): void {
  program
    .command("docs")
    .summary("the manual (docs/...), examples and schemas")
    .argument("[page]", "the file to print")
    .examples([
      ["muster docs", "list the installed files"],
      ["muster docs docs/security.md", "a page that a message names"],
      ["muster docs examples/bi-prod.yaml > bi.yaml", "an example"],
    ])
    .perform(async (context, page: string | undefined) => {
      const { cutSection, findPage } = await import("./find-page.ts");
      const folder = fileURLToPath(new URL("../../../docs", import.meta.url));
      const pages = globSync("**/*.{md,yaml,json}", { cwd: folder }).sort();
      const print = (json: object, text: string) => printResult(context, json, () => text.trimEnd());
      if (page === undefined) return print({ folder, pages }, [`${folder}:`, ...pages].join("\n  "));
      const found = findPage(page, pages);
      if (!found) throw new MusterError("bad-input", `there is no page ${page}; muster docs lists them`);
      const whole = readFileSync(join(folder, found.page), "utf8");
      if (found.section === undefined) return print({ page: found.page, text: whole }, whole);
      const text = cutSection(whole, found.section);
      return print({ ...found, text }, `This is now a section of docs/${found.page}.\n\n${text}`);
    });
}
