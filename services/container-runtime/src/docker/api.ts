import { captures } from "@flotilla/base";
import { CriError, criErrors } from "@flotilla/cri";
import Docker from "dockerode";

/** The version of Docker's API that this code is written for (Docker 20.10). */
const API_VERSION = "v1.41";
const NOT_FOUND = 5; // gRPC code

export function connectDocker(endpoint: string): Docker {
  const unix = /^unix:\/\/(.*)$/.exec(endpoint);
  if (unix) return new Docker({ socketPath: unix[1], version: API_VERSION });
  const tcp = captures(/^(?:tcp|http):\/\/([^:/]+):(\d+)$/, endpoint, 2);
  if (tcp) return new Docker({ host: tcp[0], port: Number(tcp[1]), version: API_VERSION });
  throw criErrors.invalid(`--docker-endpoint takes unix:///path or tcp://host:port, not ${JSON.stringify(endpoint)}`);
}

/** Returns the HTTP status of the daemon's response, or undefined if the error didn't come from the daemon. */
export function statusOf(error: unknown): number | undefined {
  return (error as { statusCode?: number }).statusCode;
}

/** Returns the daemon's error message as the docker command prints it. */
export function daemonMessage(error: unknown): string {
  const { json, message } = error as { json?: { message?: string }; message?: string };
  const text = json?.message ?? message ?? String(error);
  return text.replace(/^\(HTTP code \d+\) [^-]*- /, "").trim();
}

/** Waits for a call to the daemon. @throws CriError with the daemon's message if the call fails */
export async function daemon<T>(what: string, call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof CriError) throw error;
    if (statusOf(error) === 404) throw new CriError(NOT_FOUND, `${what}: ${daemonMessage(error)}`, {}, { cause: error });
    throw criErrors.failed(what, `Error response from daemon: ${daemonMessage(error)}`);
  }
}

/** Awaits an idempotent call. "Not found" and "not modified" count as success. */
export async function ignoreStatuses(call: Promise<unknown>, allowed = [304, 404]): Promise<void> {
  await call.catch((error) => {
    if (!allowed.includes(statusOf(error) ?? 0)) throw error;
  });
}

/** A rejection handler that turns "not found" into undefined. Any other error, such as a daemon that is down, is rethrown. */
export function undefinedIfNotFound(error: unknown): undefined {
  if (!(error instanceof CriError && error.code === NOT_FOUND)) throw error;
}
