/**
 * Blanks what looks like a secret in the output of other programs, before it is published (pure). Nobody can recognise every secret, so rather
 * too much is blanked than too little; the whole output stays on its host. Linear: what a pattern may skip is bounded.
 */

export function withoutSecrets(text: string): string {
  return BLANKS.reduce((rest, [pattern, blanked]) => rest.replaceAll(pattern, blanked), text);
}

/** The name of a secret, with what stands around it: `PGPASSWORD`, `db.password.main`, `--api-key`. */
const NAME = String.raw`(?:pass(?:word|wd|phrase|code)|\bpass\b|_pass\b|pwd|secret|token|credential|(?:api|access|private)[-_]?key|identified\s+by)[\w.-]{0,40}`;
/** Quoted, also within a JSON text, or up to the next space. */
const QUOTED = String.raw`\\"(?:[^"\\]|\\[^"])*\\"|"(?:[^"\\]|\\.)*"?|'[^']*'?`;
/** "password authentication failed" says why, and contains no secret. */
const PLAIN = String.raw`(?:authentication|changed|expired|failed|file|for|from|has|in|is|not|of|or|required|was|with)\b`;

const BLANKS: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]{0,40}PRIVATE KEY-----[\s\S]*?(?:-----END[^\n]*|$)/g, "***"],
  [/((?:authorization|cookie)["']?\s{0,9}[:=]\s{0,9}["']?)[^"'\r\n]+/gi, "$1***"],
  [/\b(bearer|basic)(\s{1,9})[^\s"']{8,}/gi, "$1$2***"],
  // A JSON member: only its text, so that it stays JSON.
  [new RegExp(String.raw`(${NAME}"\s{0,9}:\s{0,9})"(?:[^"\\]|\\.)+"`, "gi"), '$1"***"'],
  [new RegExp(String.raw`(${NAME}['\]]?(?:\s{0,9}[:=]\s{0,9}|\s{1,9}is\s{1,9}))(?:${QUOTED}|[^\s"]+)`, "gi"), "$1***"],
  [new RegExp(String.raw`(${NAME}\s{1,9})(?!${PLAIN})(?:${QUOTED}|[^\s"]+)`, "gi"), "$1***"],
  // Settings whose value is a secret although their name does not say so, and passwords in an access rule.
  [/((?:requirepass|masterauth|primaryauth|auth-pass|sentinel-pass|sst[-_]auth)[\s=]{1,9})[^\r\n]+/gi, "$1***"],
  [/(\buser\s[^\r\n>]{1,200}\s>)[^\s>][^\r\n]*/g, "$1***"],
  // scheme://user:password@host
  [/(:\/\/)[^\s"'<>]{1,1000}@/g, "$1***@"],
  // curl -u user:password, mysql -ppassword, sshpass -p password
  [/((?:^|\s)(?:-u|-U|--user|--proxy-user)[= ]?[^\s:]{0,100}:)[^\s"]+/gm, "$1***"],
  [/((?:^|\s)-p)[^\s"]+/gm, "$1***"],
  [/(\bsshpass\s{1,9}-p\s{1,9})[^\s"]+/g, "$1***"],
  // A JSON web token
  [/\beyJ[\w-]{8,2000}\.[\w-]{1,4000}(?:\.[\w-]{0,1000})?/g, "***"],
];
