import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import { urlHost } from "@flotilla/base";
import type { Invocation, ModelName, Value } from "@flotilla/checkers";
import type { TlsFields } from "./schema.ts";

/** An invocation as the runner sends it. */
export interface Request extends Omit<Invocation, "f"> {
  /** `leader` asks which server leads the data of the key. It isn't part of the history. */
  f: Invocation["f"] | "leader";
  /** The IP address of the server whose own copy a final read must return. */
  replica?: string;
  /** The replica's port, if it isn't the configured one. */
  port?: number;
}

export interface Result {
  /** What a `read` or `dequeue` has returned. */
  value?: Value;
  /** Whether a compare-and-swap has found another value. */
  isMismatch?: boolean;
  node?: string | undefined;
  term?: string | undefined;
}

/** A connection to the system under test. It is closed after the first error. */
export interface Connection {
  /**
   * Performs one operation on the server, and resolves to its result.
   * @throws RejectedError if the operation certainly had no effect. After any other error, its
   *   outcome is unknown
   */
  execute(invocation: Invocation): Promise<Result>;
  /**
   * Resolves to the name of the server that leads the data, in a system whose servers forward writes
   * to a leader.
   * @throws Error if the server that was asked knows no leader
   */
  findLeader?(): Promise<string>;
}

export interface ConnectContext {
  model: ModelName;
  /** The client's number, from 0. */
  client: number;
  /** Whether writes must report their term. */
  singlePrimary: boolean;
  /** The operation for which the connection is opened. */
  first: Request;
  /** Aborts when the connection must be closed, which may be before it has been established. */
  signal: AbortSignal;
}

/** Connects, and creates the tables or streams that the operations need. */
export type Connect<Config> = (config: Config, context: ConnectContext) => Promise<Connection>;

/** Thrown when the server has refused an operation, which therefore had no effect. */
export class RejectedError extends Error {
  override name = "RejectedError";
}

/**
 * Builds the TLS options of a connection.
 * @param host the name that the certificate must have, also if the connection is to a replica's IP
 *   address
 */
export const tlsOptions = ({ insecureSkipVerify, ...pem }: TlsFields, host?: string) => ({
  ...pem,
  rejectUnauthorized: !insecureSkipVerify,
  ...(host && !isIP(host) && { servername: host }),
});

/**
 * Returns the options for a member of a cluster in which each may have a certificate for only its
 * own name.
 * @param addresses of all members, as `host:port`
 */
export function memberTlsOptions(tls: TlsFields, addresses: readonly string[]) {
  const checkAnyName: typeof checkServerIdentity = (_host, certificate) => {
    const errors = addresses.map((address) =>
      checkServerIdentity(parseAddress(address).hostname, certificate),
    );
    return errors.includes(undefined) ? undefined : errors[0];
  };
  return { ...tlsOptions(tls), checkServerIdentity: checkAnyName };
}

/** Parses `host:port` or a URL. */
export const parseAddress = (address: string): URL =>
  new URL(address.includes("://") ? address : `tcp://${address}`);

/** Returns the configured address, or the address of the replica which the request names. */
export function routeRequest(address: string, { replica, port }: Request): URL {
  const url = parseAddress(address);
  if (replica) url.hostname = urlHost(replica);
  if (port) url.port = String(port);
  return url;
}

/** Returns whether a `read` returns a list in this model. */
export const hasElements = (model: ModelName): boolean => model === "set" || model === "queue";

/** The value that stands for corrupt data. No client writes it, so it is reported as unexpected. */
const GARBAGE = -1;

/** Converts a stored value, which may be a number or its decimal digits. */
export const toInteger = (stored: unknown): number =>
  /^\d{1,15}$/.test(String(stored)) ? Number(stored) : GARBAGE;
export const toIntegerOrNull = (stored: unknown): number | null =>
  stored === null || stored === undefined ? null : toInteger(stored);

/**
 * Returns the value that an operation writes and, for a compare-and-swap, the one that it expects.
 */
export function getOperands({ value }: Invocation): { written: string; expected: string } {
  return Array.isArray(value)
    ? { written: String(value[1]), expected: String(value[0]) }
    : { written: String(value), expected: "" };
}

/** Calls `close` when the signal aborts, or at once if it has. */
export function closeOn(signal: AbortSignal, close: () => void): void {
  if (signal.aborted) {
    close();
  } else {
    signal.addEventListener("abort", close, { once: true });
  }
}
