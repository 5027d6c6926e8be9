/** `muster product new|test`: for people who write the definition of a product of their own. */
import { type CliContext, type MusterCommand, printResult } from "../context/cli-context.ts";
import { EXIT } from "../context/exit-codes.ts";
import { QUESTIONS } from "../new-product/questions.ts";
import type { TestFlags } from "../test-product/test-product.ts";

export function addProduct(program: MusterCommand): void {
  const command = program.command("product").summary("try a product's probes, or define your own");
  command.examples([
    ["muster product new keydb", "asks some questions, and writes a definition that works"],
    ["muster product test products/keydb/product.yaml", "what its probes see on this host, while you edit it"],
    ["muster product test wh-prod.yaml --once", "what the probes see of this cluster's node on this host"],
  ]);
  addNew(command);
  addTest(command);
}

interface NewFlags extends Readonly<Record<string, string | undefined>> {
  readonly in: string;
}

function addNew(parent: MusterCommand): void {
  const command = parent
    .command("new")
    .summary("write a definition, and a cluster file for it")
    .description(
      "Asks some questions and writes a definition with comments, and a cluster file. Both are valid at once and can be rehearsed. Replaces no file.",
    )
    .argument("<name>", "of the product: lower-case letters, digits and hyphens")
    .option("--in <folder>", "where to write: FOLDER/products/NAME/product.yaml and FOLDER/my-NAME.yaml", ".");
  for (const { flag, does } of QUESTIONS) command.option(flag, does);
  command
    .examples([
      ["muster product new keydb", "asks"],
      [
        'muster product new keydb --type primary --port 6379 --role "keydb-cli -p {port} info replication" --leader-says role:master',
        "asks nothing",
      ],
    ])
    .perform(create);
}

async function create(context: CliContext, name: string, flags: NewFlags): Promise<number> {
  const { newProduct } = await import("../new-product/new-product.ts");
  return (await newProduct(context, name, flags, flags.in)) ? EXIT.done : EXIT.refused;
}

function addTest(parent: MusterCommand): void {
  parent
    .command("test")
    .summary("run its probes and conditions on this host")
    .description(
      "Runs the probes of a definition on this host, without a controller, and shows the result of each condition. Repeats, and reloads the file when it changes. Runs no action.",
    )
    .argument("<file>", "a definition, or a cluster file with this host in it")
    .option("--node <name>", "which node of the cluster file; left out: the one on this host")
    .option("--once", "check once and exit")
    .examples([
      ["muster product test products/keydb/product.yaml", "beside your editor"],
      ["muster product test my-keydb.yaml --once", "with the options of a cluster file"],
    ])
    .perform(async (context, file: string, flags: TestFlags) =>
      (await import("../test-product/test-product.ts")).testProduct(context, file, flags),
    );
}

/** `muster products`: lists the definitions that the controller has, and where other ones are. */
export function addProducts(program: MusterCommand): void {
  program
    .command("products")
    .summary("the product definitions the controller has")
    .examples([["muster products", "and which hosts have another definition"]])
    .perform(async (context) => {
      const { renderProducts } = await import("../output/render-lists.ts");
      const { products } = await (await context.fleet()).call("ListProducts", {});
      return printResult(context, { products }, (style) => renderProducts(products, style));
    });
}
