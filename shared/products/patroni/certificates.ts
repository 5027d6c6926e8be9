/** Reads the certificates of Patroni and PostgreSQL. The probe `files` reports one that is missing, unreadable or expired. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { tryOr } from "../../errors.ts";
import type { InspectedHost } from "../../inspection/inspection.ts";
import { StartFault } from "./configuration.ts";

const readText = async (host: InspectedHost, file: string): Promise<string> =>
  (file && (await host.readFile(file).catch(() => null))) ?? "";

/** The names under which a client accepts the certificate. */
export async function listCertifiedNames(host: InspectedHost, file: string): Promise<string[]> {
  const text = await readText(host, file);
  const { subjectAltName = "", subject = "" } = tryOr(() => new X509Certificate(text), null) ?? {};
  const names = subjectAltName.match(/(?<=(?:^|, )(?:DNS|IP Address):)[^,]+/g) ?? subject.match(/(?<=^CN=).+/gm) ?? [];
  return names.map((name) => name.trim().replace("*", "any"));
}

/** Without `keyFile` the key is in the certificate's file. A key that cannot be decrypted here is not compared. */
export async function requireMatchingKey(
  host: InspectedHost,
  file: string,
  keyFile: string,
  passphrase = "",
): Promise<void> {
  const [text, key] = [await readText(host, file), await readText(host, keyFile || file)];
  if (!tryOr(() => new X509Certificate(text).checkPrivateKey(createPrivateKey({ key, passphrase })), true))
    throw new StartFault(`${keyFile || file} is not the key of ${file}`);
}
