/** Reads the shell script with which MariaDB's unit recovers its position and then starts the server. Pure. */

/** A longer script is a site's own work. */
const MAX_CHARACTERS = 2_000;
const SUBSTITUTION = /`[^`]*`|\$\([^()]*\)/g;
/** Statements that change neither the server's arguments nor its environment or folder. */
const HARMLESS = /^(set -[efu]+|\[ [^\]]* \]|exit( \d+)?|\w+=)$/;

/** Only the server's own command, without the recovered position. A script that does more is returned as it is. */
export function dropRecovery(script: string): string {
  if (script.length > MAX_CHARACTERS) return script;
  const statements = script
    .replaceAll(SUBSTITUTION, (command) => (command.includes("galera_recovery") ? "" : command))
    .split(/;|&&|\|\|/)
    .map((statement) => statement.trim());
  const last = statements.pop() ?? "";
  if (!statements.every((statement) => HARMLESS.test(statement))) return script;
  return last.replaceAll(/\$(\w+)/g, (variable, name: string) => (statements.includes(`${name}=`) ? "" : variable));
}
