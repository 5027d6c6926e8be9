/** A cluster file may rename a node by this suffix. The judges know each node by its first name, which is that of the model. */

export const RENAMED = "-renamed";

export const restoreName = (text: string): string => text.replaceAll(RENAMED, "");

export function restoreNames<T>(value: T): T {
  const json = JSON.stringify(value);
  return json.includes(RENAMED) ? JSON.parse(restoreName(json)) : value;
}
