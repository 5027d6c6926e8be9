/** Texts of the API as sentences. A first word that may be a name stays as it is: bi-03, root@db. */

import { capitalize } from "../../../shared/text.ts";

export const upper = (text: string): string => (/^[a-z]+[ ,;:]/.test(text) ? capitalize(text) : text);

export const sentence = (text: string): string => `${upper(text)}${/[.!?]$/.test(text) ? "" : "."}`;
