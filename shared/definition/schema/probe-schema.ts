/**
 * The schema of a definition's probes. Each probe has one kind, identified by its key.
 */
import { z } from "zod";
import { durationSchema } from "../duration.ts";
import { environmentKeys } from "./environment-schema.ts";
import { expression, name, template } from "./parts.ts";

/** Names of options and variables whose values are secret. */
export const NAMES_A_SECRET = /(pass(word|wd|phrase)?|secret|token|api-?key)/i;

/** In a probe's `verbs`. */
export const FOR_CHECKS = "checks";
export const FOR_DISCOVERY = "discover";

const whichNodes = {
  /** How a person does the same in a shell, for runbooks. Left out: the probe's own command. */
  byHand: z
    .strictObject({
      /** `{statement}` is a statement of an sql probe. */
      run: z.array(template).min(1),
      user: template.optional(),
      /** The statements that a person types in place of the probe's own. */
      ask: z.record(z.string(), template).optional(),
    })
    .optional(),
  on: z.array(name).optional(),
  /** The conditions and actions of every node may read it. `on` must name a role with exactly one node. */
  shared: z.boolean().optional(),
  /** Only plans of these verbs run it. For a slow probe with `beats: false` that only their rules read. `checks`: only for the checks that read it. `discover`: only for that. */
  verbs: z.array(name).min(1).optional(),
  /** A flag option. If it is off, the probe is neither run nor waited for. */
  when: z.string().optional(),
  /** False: runs only when a plan or run requests it, not periodically. For probes that load the product. */
  beats: z.boolean().optional(),
  /** Its interval while a step waits for it. Left out: by its cost. The upper limit keeps its result fresh enough for a gate. */
  every: durationSchema.refine((ms) => ms >= 10 && ms <= 10_000, "write an interval from 10ms to 10s").optional(),
  /**
   * Runs only if another probe, run right before by the same agent, shows this (CEL over that probe's value); else it yields unknown with
   * `notAsked`. For requests that must not reach a node in that state.
   */
  askIf: z.strictObject({ probe: name, that: expression }).optional(),
  /**
   * The periodic probe is skipped while another probe shows this, and yields `is` (both are CEL over that probe's value): nothing of the
   * product runs on a host that was taken down. Requested probes always run.
   */
  rests: z.strictObject({ probe: name, while: expression, is: expression }).optional(),
  /**
   * More placeholders for its templates, from another probe that the same agent runs right before: CEL over that probe's value and the
   * node's declaration, yielding text.
   */
  given: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), z.strictObject({ probe: name, is: expression })).default({}),
};
const commandProbe = z.strictObject({
  ...whichNodes,
  run: z.array(template).min(1),
  user: template.optional(),
  login: z.boolean().default(false),
  ...environmentKeys,
  /** A systemd unit: the command runs with the user, folder and environment of its next start, and gets its command as further arguments. */
  asUnit: template.optional(),
  /**
   * For a command that opens a stopped node's data, such as a crash recovery: what it does, for the operator. It runs only for a start, in a
   * unit of its own, and never beside another command of the node.
   */
  intrusive: z.string().min(1).optional(),
  /** With `intrusive`: the folders of the data; a file stands for its folder. The result is reused until something directly in them changes. */
  keptUntilChanged: z.array(template).min(1).optional(),
  /**
   * A cheaper command with the same format that does not work everywhere. Agents try it first, as the same user and without `secrets`.
   * Unless it yields a value, `run` follows.
   */
  shortcut: z.strictObject({ run: z.array(template).min(1), askIf: whichNodes.askIf }).optional(),
  /** The program of the server that the command asks. While its own socket confirms the last listing, the command is not run. */
  confirmedBy: z.string().min(1).optional(),
  /** For a psql whose last argument is its statement: the server's socket. One psql then answers the looks of some seconds. */
  psqlSocket: template.optional(),
  /** The parser for the output: one of shared/parsers or the product's own. */
  format: name,
  /** Hard deadline: past it the probe is killed and yields unknown. */
  within: durationSchema.prefault("10s"),
});
/** A systemd unit, read with `systemctl show`. */
const unitProbe = z.strictObject({
  ...whichNodes,
  unit: template,
  within: durationSchema.prefault("5s"),
});
const tcpProbe = z.strictObject({
  ...whichNodes,
  tcp: z.array(template).min(1),
  within: durationSchema.prefault("3s"),
});
const tlsSettings = z.strictObject({
  /** File with the certificates that are trusted. */
  authority: template.optional(),
  /** Files with the client's certificate and its key. */
  certificate: template.optional(),
  key: template.optional(),
  /** The name in the server's certificate, if it is not the address that is connected to. */
  serverName: template.optional(),
});
/** A secret is sent only over TLS, once the server has proved with a certificate of `authority` (else of the system) who it is. */
const httpRequest = z
  .strictObject({
    url: template,
    /** With the password in this file; or a token. */
    user: template.optional(),
    passwordFile: template.optional(),
    tokenFile: template.optional(),
    ...tlsSettings.shape,
    /** Publishes only these keys of a JSON object, and no body: for answers that also hold secrets. `a.b` is `b` within `a`. */
    keys: z.array(z.string().min(1)).min(1).optional(),
  })
  .refine(({ user, passwordFile }) => (user === undefined) === (passwordFile === undefined), {
    error: "write `user` and `passwordFile` together",
  })
  .refine(({ user, tokenFile }) => user === undefined || tokenFile === undefined, {
    error: "write either `user` or `tokenFile`",
  })
  .refine(({ url, passwordFile, tokenFile }) => /^(https:|\{\w+\}:\/\/)/.test(url) || !(passwordFile ?? tokenFile), {
    error: "a secret is sent only to an https address",
    path: ["url"],
  });
const httpProbe = z.strictObject({
  ...whichNodes,
  http: z.union([template, httpRequest]),
  within: durationSchema.prefault("5s"),
});
/** Whether a file exists, and its digest. */
const fileProbe = z.strictObject({
  ...whichNodes,
  file: template,
  within: durationSchema.prefault("5s"),
});
/** The newest line of a log that contains a text. */
const linesProbe = z.strictObject({
  ...whichNodes,
  lines: z.strictObject({
    file: template,
    /** Literal text, not a pattern; on one line. */
    find: template.regex(/^[^\r\n]+$/, "write text of one line"),
    /**
     * The product's user, if it decides where the log lies: it could put a link to another file there. Only files that it owns, or that
     * everybody may read, are searched.
     */
    user: template.optional(),
  }),
  within: durationSchema.prefault("5s"),
});
/** The error lines since the node's last command began. Runs read it, and a pause quotes it; plans do not. */
const errorsProbe = z.strictObject({
  ...whichNodes,
  beats: z.literal(false).default(false),
  errors: z.strictObject({
    /** systemd units, for their journals. */
    units: z.array(template).default([]),
    /** A file's name may have one `*`. */
    files: z.array(template).default([]),
    /** As for `lines`. */
    user: template.optional(),
    /** An error line has one of these texts, in any case; the most telling comes first. Left out: fatal, error, fail and the like. */
    find: z.array(z.string().min(1)).min(1).optional(),
    /** A line with one of these texts is no error. */
    except: z.array(z.string().min(1)).optional(),
    /** A line with one of them is an error in spite of `except`. */
    always: z.array(z.string().min(1)).optional(),
    /** Words by which the title of a process says what it does. A long wait shows those that a title has, and nothing else of it. */
    titles: z.array(z.string().min(1)).optional(),
  }),
  within: durationSchema.prefault("5s"),
});
const processProbe = z.strictObject({
  ...whichNodes,
  processes: z
    .strictObject({
      under: template.optional(),
      user: template.optional(),
      /** Names of programs, without folder: their processes count whoever started them; in a container only as `containers` says. */
      named: z.array(template).min(1).optional(),
      /** Names of clients and tools, without folder: their processes never count. */
      except: z.array(z.string().regex(/^[\w.+-]+$/, "write a program's name, without a folder")).optional(),
      /** A process in a container counts only if it uses one of these folders of the host, or listens on one of these ports of the host. */
      containers: z
        .strictObject({
          data: z.array(template).default([]),
          ports: z.array(template).default([]),
          /** More programs, which count only in a container: there they may lie anywhere. */
          named: z.array(template).min(1).optional(),
        })
        .optional(),
      /** Options of the processes' command lines, by the name that expressions use: `arguments.NAME`. */
      arguments: z
        .record(
          z.string().regex(/^[a-z][A-Za-z0-9]*$/),
          z
            .string()
            .regex(/^--?[A-Za-z0-9][A-Za-z0-9_.-]*$/, "write an option such as --defaults-file")
            .refine((option) => !NAMES_A_SECRET.test(option), "its value would be published, and it names a secret"),
        )
        .default({}),
      /** Texts that may stand in a process's command line, by the name that expressions use: `contains.NAME` is true or false. */
      contains: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), z.string().min(1)).default({}),
    })
    .refine(
      ({ under, user, named }) =>
        under === undefined ? named !== undefined && user === undefined : user !== undefined,
      {
        error: "write `under` with `user`, or `named`, or all three",
      },
    ),
  within: durationSchema.prefault("5s"),
});
/** What has changed on disk since some processes started. */
const replacedProbe = z.strictObject({
  ...whichNodes,
  replaced: z.strictObject({
    /** Process ids, usually from `given`. Their programs and mapped libraries are checked. */
    pids: template,
    /** Files that an interpreter reads. */
    programs: z.array(template).default([]),
    /** Files of settings, or folders with such files. */
    settings: z.array(template).default([]),
  }),
  within: durationSchema.prefault("5s"),
});
/** Whether the top levels of these folders belong to the user. */
const ownedProbe = z.strictObject({
  ...whichNodes,
  owned: z.strictObject({ under: z.array(template).min(1), user: template }),
  within: durationSchema.prefault("5s"),
});
/** Paths, one on each line; an empty text names none. */
const paths = z.array(template).default([]);
/** Whether the host has what a start needs. */
const needsProbe = z.strictObject({
  ...whichNodes,
  beats: whichNodes.beats.default(false),
  verbs: whichNodes.verbs.default([FOR_CHECKS]),
  needs: z.strictObject({
    /** A systemd unit: it is installed, not masked, and its programs exist. */
    unit: template.optional(),
    /** The server's user. The paths are examined with its rights. */
    user: template.optional(),
    /** The folder in which relative paths begin. */
    in: template.optional(),
    runs: paths,
    reads: paths,
    /** Folders or files that are writable or can be created, with free space and inodes. */
    writes: paths,
    /** Files that are readable, and whose first certificate has not expired. */
    certificates: paths,
    /** Folders that the server creates if they are missing. Only the checks before a reboot read them. */
    creates: z.array(template).optional(),
    /** The node's data folder. The value's `data` says whether it is empty, and on which volume it lies. */
    data: template.optional(),
  }),
  within: durationSchema.prefault("10s"),
});
/** Code of a bundled product, which reads the host with the rights of the server's user. */
const inspectProbe = z.strictObject({
  ...whichNodes,
  inspect: z.strictObject({
    /** PRODUCT/NAME. */
    name: z.string(),
    /** The systemd unit whose next start gives the user, folder, environment and command. */
    unit: template.optional(),
    /** Without a unit, or where the unit runs as root. With neither, it has the agent's rights. */
    user: template.optional(),
    /** Its inputs. */
    with: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), template).default({}),
    /** The parser for a capture in which this probe was a command: `capturedBy`, or that of an earlier release. */
    capturedAs: name.optional(),
    /** The command that a capture over ssh runs in its place, as `user`. Without one, the probe needs an agent. */
    capturedBy: z.array(template).min(1).optional(),
  }),
  within: durationSchema.prefault("20s"),
});
/** Statements that run one after the other on one connection. */
const sqlProbe = z.strictObject({
  ...whichNodes,
  sql: z.strictObject({
    /** With `op-msg` a statement is a command in JSON, and `database` is where the user is defined. */
    protocol: z.enum(["mysql", "postgres", "op-msg"]).default("mysql"),
    /** For PostgreSQL also the folder of its socket. */
    address: template.default("{address}"),
    port: template,
    /** For `mysql`: the server's Unix socket. It is used unless the address is 127.0.0.1; and as root, if `passwordFile` does not exist. */
    socket: template.optional(),
    user: template,
    /** File with the password; no password if left out. */
    passwordFile: template.optional(),
    /** The user that the server runs as. The password is sent only to a process of this user, or of root or the agent's own. */
    servedBy: template.optional(),
    database: template.optional(),
    /** TLS is used if `authority` is set, and the server is always verified. */
    tls: tlsSettings.optional(),
    /** By the name that expressions use for its rows. Constant text: nothing is inserted into a statement. */
    /** Statements without rows that run first, such as `SET SESSION`. A refusal is listed as `failed.session`. */
    session: z.array(z.string().min(1)).optional(),
    ask: z
      .record(
        z.string().regex(/^(?!failed$)[a-z][A-Za-z0-9_]*$/, "use letters, digits and underscores, and not `failed`"),
        z.union([
          z.string().min(1),
          /** Runs once for each value in that column of an earlier result. `{each}` is the value, quoted as an identifier. */
          z.strictObject({
            each: z.strictObject({ of: z.string(), column: z.string() }),
            statement: z.string().min(1),
          }),
        ]),
      )
      .refine((ask) => Object.keys(ask).length > 0, "write at least one statement"),
  }),
  within: durationSchema.prefault("10s"),
});

/** By the key that tells a probe's kind. */
export const probeSchemas = {
  run: commandProbe,
  unit: unitProbe,
  tcp: tcpProbe,
  http: httpProbe,
  file: fileProbe,
  lines: linesProbe,
  errors: errorsProbe,
  processes: processProbe,
  replaced: replacedProbe,
  owned: ownedProbe,
  sql: sqlProbe,
  needs: needsProbe,
  inspect: inspectProbe,
};
export const probeSchema = z.union(Object.values(probeSchemas));

export type ProbeKind = keyof typeof probeSchemas;
export type ProbeOf<K extends ProbeKind> = z.infer<(typeof probeSchemas)[K]>;
export type ProbeDefinition = ProbeOf<ProbeKind>;
export type CommandProbe = ProbeOf<"run">;
export type SqlQuestion = ProbeOf<"sql">["sql"];
export type TlsSettings = z.infer<typeof tlsSettings>;
export type HttpRequest = z.infer<typeof httpRequest>;

export const httpRequestOf = ({ http }: ProbeOf<"http">): HttpRequest =>
  typeof http === "string" ? { url: http } : http;

/**
 * Whether the definition provides for TLS or a login that a site may require. Then a status that refuses the request says nothing about
 * the service. For any other probe it is a value: 401 may be all that it expects.
 */
export const expectsAccess = ({ url, certificate, passwordFile, tokenFile }: HttpRequest): boolean =>
  /^\{\w+\}:\/\//.test(url) || (certificate ?? passwordFile ?? tokenFile) !== undefined;
