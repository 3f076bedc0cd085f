import type { Random } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

const FIRST_PORT = 7070;
const TOKEN_BYTES = 32;
/** Whoever can read the token can open a shell, so only the user may read it. */
const SECRET = 0o600;

/** Where a cluster's page is, and the token that opens it. Both stay the same when flotillad or the cluster is started again. */
export interface PageAddress {
  port: number;
  token: string;
}

export function readAddress(file: string, random: Random): PageAddress {
  const { port, token } = readOptionalJson<Partial<PageAddress>>(file) ?? {};
  if (typeof port === "number" && typeof token === "string" && token !== "") return { port, token };
  return { port: FIRST_PORT, token: newToken(random) };
}

export const newToken = (random: Random): string => Buffer.from(random.bytes(TOKEN_BYTES)).toString("base64url");

export function writeAddress(file: string, address: PageAddress): void {
  replaceFile(file, JSON.stringify(address), SECRET);
}

/** The link that opens the page. @param origin where a proxy makes the page reachable, if there is one */
export const urlOf = ({ port, token }: PageAddress, origin?: string): string => `${origin ?? `http://127.0.0.1:${port}`}/?token=${token}`;
