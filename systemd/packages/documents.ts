/** What a package has besides an installation from a clone: manual pages, completion, licences, and nats-server. */
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { execa } from "execa";
import { PACKAGES } from "./contents.ts";
import { type Help, manPage } from "./man-page.ts";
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
