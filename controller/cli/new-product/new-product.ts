/** `muster product new`: questions, two files, and what to do next. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { InputError } from "../../../shared/errors.ts";
import { isBundled } from "../../../shared/products/load-products.ts";
import type { CliContext } from "../context/cli-context.ts";
import { printResult } from "../context/print-result.ts";
import { UsageError } from "../context/usage-error.ts";
import { installedProducts } from "../offline/known-products.ts";
import { answersOf } from "./answers.ts";
import { complete } from "./ask.ts";
import type { Typed } from "./questions.ts";
import { type Written, writeProduct } from "./write-product.ts";

/** False if the person gave up, and nothing was written. */
export async function newProduct(context: CliContext, name: string, flags: Typed, folder: string): Promise<boolean> {
  const { terminal } = context;
  if (!/^[a-z][a-z0-9-]{0,40}$/.test(name))
    throw new UsageError(`"${name}" cannot name a product`, "use lower-case letters, digits and hyphens");
  const known = installedProducts().definitions.get(name);
  if (known && !isBundled(dirname(dirname(known.file))))
    throw new UsageError(`there is a product ${name} already`, `see ${known.file}, or choose another name`);
  if (!existsSync(folder)) throw new UsageError(`there is no folder ${folder}`, "create it, or choose another --in");
  if (known) terminal.err(`Muster comes with a product ${name}. Yours replaces it wherever you install it.`);
  const typed = await complete(name, flags, terminal);
  if (typed === null) {
    terminal.err("Nothing was written.");
    return false;
  }
  const answers = answersOf(name, typed);
  if ("length" in answers) throw new InputError(answers);
  const written = writeProduct(answers, folder);
  printResult(context, written, () => nextSteps(written));
  return true;
}

const nextSteps = ({ definition, cluster }: Written) => `Written, and valid:
  ${definition}   how it is brought down and up: read it once, it says why
  ${cluster}   the nodes of one cluster

Next:
  muster rehearse restart -f ${cluster}   the whole order against simulated nodes, here
  muster product test ${definition}   on a host of it: what the probes see there`;
