/** What a package has besides an installation from a clone: manual pages, completion, licences, and nats-server. */
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { execa } from "execa";
import { PACKAGES } from "./contents.ts";
import { MAINTAINER, packageVersion, type Release } from "./release.ts";

/** What help does not say. */
const MORE = {
  muster: `Exit status:
  0    done
  1    the run ended failed or aborted
  2    bad usage or input
  3    refused by a guard, a lock or a missing approval, or not confirmed
  4    no controller answered
  5    paused: a person must decide
  130  detached: the run continues

See also:
  muster\\-agent(8), muster\\-controller(8)
`,
  "muster-agent": `Files:
  /etc/muster/agent.yaml       configuration; every option is in it, as a comment
  /etc/muster/agent.d          more configuration, in files named *.yaml
  /etc/muster/products.d       product definitions of your own
  /var/lib/muster/agent        which commands were started, and what became of them

See also:
  muster(1), muster-controller(8)
`,
  "muster-controller": `Files:
  /etc/muster/controller.yaml  configuration; every option is in it, as a comment
  /etc/muster/nats.conf        configuration of muster-nats.service
  /var/lib/muster              the journal of all runs, and the fleet's authority with its key

See also:
  muster(1), muster-agent(8)
`,
} as const;

/** Adds them to the installation below `tree`. */
export async function addDocuments(root: string, release: Release, tree: string, natsServer: string): Promise<void> {
  const write = (path: string, content: string | Buffer) => {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), content);
  };
  copyFileSync(natsServer, join(tree, "usr/lib/muster/nats-server"));
  chmodSync(join(tree, "usr/lib/muster/nats-server"), 0o755);
  const muster = async (...words: string[]) => (await execa(join(tree, "usr/bin/muster"), words)).stdout;
  const bash = await muster("completion", "bash");
  write("usr/share/bash-completion/completions/muster", `${bash}\n`);
  write("usr/share/fish/vendor_completions.d/muster.fish", `${await muster("completion", "fish")}\n`);
  for (const [name, more] of Object.entries(MORE)) {
    const section = name === "muster" ? 1 : 8;
    const helps = await helpsOf(join(tree, "usr/bin", name));
    const page = manPage({ name, section, version: release.version, epoch: release.epoch, helps, more });
    write(`usr/share/man/man${section}/${name}.${section}.gz`, gzipSync(page, { level: 9 }));
  }
  for (const name of PACKAGES) {
    write(`usr/share/doc/${name}/copyright`, readFileSync(new URL("copyright", import.meta.url)));
    write(`usr/share/lintian/overrides/${name}`, overrides(name));
    write(`usr/share/doc/${name}/changelog.gz`, gzipSync(changelog(release, name), { level: 9 }));
  }
  write(
    "usr/share/doc/muster-runtime/CHANGELOG.md.gz",
    gzipSync(readFileSync(join(root, "CHANGELOG.md")), { level: 9 }),
  );
  write("usr/share/doc/muster-runtime/LICENSE.node.gz", gzipSync(nodeLicence(root), { level: 9 }));
}

/** The program's own help, and that of each of its commands. */
async function helpsOf(program: string): Promise<Help[]> {
  const help = async (words: readonly string[]) => ({
    words,
    text: (await execa(program, [...words, "--help"])).stdout,
  });
  const commandsIn = (text: string) =>
    [...text.matchAll(/^ {2}([a-z][a-z-]*)[ |]/gm)].flatMap(([, name = ""]) =>
      name === "help" || program.endsWith(`/${name}`) ? [] : [name],
    );
  const own = await help([]);
  const all = [own];
  for (const name of commandsIn(own.text)) {
    const command = await help([name]);
    all.push(command);
    // `muster product` has commands of its own.
    for (const inner of commandsIn(command.text.split("\nCommands:\n")[1] ?? "")) all.push(await help([name, inner]));
  }
  return all;
}

/** The exceptions for this package, each after the comment that gives its reason. */
function overrides(name: string): string {
  const file = readFileSync(new URL("lint/lintian-overrides", import.meta.url), "utf8");
  const groups = file.split(/^(?=#)/m).filter((group) => group.includes(`\n${name}: `));
  return groups
    .flatMap((group) => group.split("\n").filter((line) => /^#/.test(line) || line.startsWith(`${name}: `)))
    .join("\n");
}

/** In Debian's form. What has changed is in CHANGELOG.md beside it. */
const changelog = (release: Release, name: string) => `${name} (${packageVersion(release)}) stable; urgency=medium

  * Version ${release.version}: see /usr/share/doc/muster-runtime/CHANGELOG.md.gz

 -- ${MAINTAINER}  ${new Date(release.epoch * 1000).toUTCString().replace("GMT", "+0000")}
`;

const nodeLicence = (root: string) => readFileSync(join(root, "node_modules", `node-linux-${process.arch}`, "LICENSE"));

/** Makes manual pages of what programs print as their help, so that the two never differ. */
interface Help {
  /** The words after the program's name; none for the program itself. */
  readonly words: readonly string[];
  readonly text: string;
}

interface Page {
  readonly name: string;
  /** Of the manual: 1 for commands, 8 for daemons. */
  readonly section: 1 | 8;
  readonly version: string;
  readonly epoch: number;
  /** The first is the program's own. */
  readonly helps: readonly Help[];
  /** Further sections, as help is written: a title, then rows. */
  readonly more: string;
}

function manPage({ name, section, version, epoch, helps, more }: Page): string {
  const [own, ...commands] = helps.map(({ words, text }) => ({ words, ...read(text) }));
  if (!own) throw new TypeError(`${name} has no help`);
  const day = new Date(epoch * 1000).toISOString().slice(0, 10);
  const [about = ""] = own.paragraphs;
  return [
    `.TH ${name.toUpperCase()} ${section} ${day} "Muster ${version}"`,
    ".SH NAME",
    `${name} \\- ${plain(about.replace(/^.*?: /, "").replace(/\..*$/, ""))}`,
    ".SH SYNOPSIS",
    `.B ${plain(own.usage)}`,
    ".SH DESCRIPTION",
    ...own.paragraphs.map(plain),
    ...own.lists.flatMap((list) => [`.SH ${list.title.toUpperCase()}`, ...rows(list)]),
    ...(commands.length > 0 ? [".SH COMMANDS IN DETAIL"] : []),
    ...commands.flatMap(({ words, usage, paragraphs, lists }) => [
      `.SS ${[name, ...words].join(" ")}`,
      `.B ${plain(usage)}`,
      ...paragraphs.flatMap((text) => [".PP", plain(text)]),
      ...lists
        .filter(({ title }) => title !== "Global Options")
        .flatMap((list) => [".PP", `${list.title}:`, ...rows(list)]),
    ]),
    ...read(more).lists.flatMap((list) => [`.SH ${list.title.toUpperCase()}`, ...rows(list)]),
    "",
  ].join("\n");
}

interface List {
  readonly title: string;
  readonly rows: readonly { readonly term: string; readonly meaning: string }[];
}

interface Read {
  readonly usage: string;
  readonly paragraphs: readonly string[];
  readonly lists: readonly List[];
}

/** Parts of a help text are separated by empty lines. */
function read(text: string): Read {
  const parts = text.trimEnd().split(/\n{2,}/);
  const usage = parts.find((part) => part.startsWith("Usage: "))?.slice("Usage: ".length) ?? "";
  const isList = (part: string) => /^\S.*:\n {2}\S/.test(part);
  return {
    usage,
    paragraphs: parts.filter((part) => !part.startsWith("Usage: ") && !isList(part)).map(joined),
    lists: parts.filter(isList).map(readList),
  };
}

function readList(part: string): List {
  const [title = "", ...lines] = part.split("\n");
  const found: { term: string; meaning: string }[] = [];
  for (const line of lines) {
    const [, term, meaning = ""] = /^ {2}(\S.*?)(?: {2,}(\S.*))?$/.exec(line) ?? [];
    const last = found.at(-1);
    if (term !== undefined) found.push({ term, meaning });
    else if (last) last.meaning = `${last.meaning} ${line.trim()}`.trim();
  }
  return { title: title.replace(/:$/, ""), rows: found };
}

const rows = (list: List) => list.rows.flatMap(({ term, meaning }) => [".TP", `.B ${plain(term)}`, plain(meaning)]);
const joined = (text: string) => text.replaceAll(/\s+/g, " ");

/** In the language of manual pages, "-" is a hyphen and a leading "." or "'" is a request. */
const plain = (text: string) =>
  text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(/^(?=[.'])/, "\\&");
