import type { Random } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

const FIRST_PORT = 7070;
const TOKEN_BYTES = 32;
/**
 * The mode of the file with the dashboard's address. The token grants a shell, so only the owner
 * may read it.
 */
const FILE_MODE = 0o600;

/**
 * The dashboard's port and access token. Both persist across restarts of flotillad and the cluster.
 */
export interface DashboardAddress {
  port: number;
  token: string;
}

export function readAddress(file: string, random: Random): DashboardAddress {
  const { port, token } = readOptionalJson<Partial<DashboardAddress>>(file) ?? {};
  if (typeof port === "number" && typeof token === "string" && token !== "") return { port, token };
  return { port: FIRST_PORT, token: newToken(random) };
}

export const newToken = (random: Random): string =>
  Buffer.from(random.bytes(TOKEN_BYTES)).toString("base64url");

export function writeAddress(file: string, address: DashboardAddress): void {
  replaceFile(file, JSON.stringify(address), FILE_MODE);
}

/**
 * Returns the dashboard's login URL.
 * @param origin the external origin, if it is behind a proxy
 */
export const getLoginUrl = ({ port, token }: DashboardAddress, origin?: string): string =>
  `${origin ?? `http://127.0.0.1:${port}`}/?token=${token}`;
