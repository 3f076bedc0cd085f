import { captures } from "@flotilla/base";
import { CriError, criErrors } from "@flotilla/cri";
import { DOCKER_API_VERSIONS, negotiateApiVersion } from "@flotilla/oci/docker-api-version.ts";
import Docker from "dockerode";

const NOT_FOUND = 5; // gRPC code

/**
 * Returns a client for an API version that the daemon supports.
 * @throws CriError if it is unreachable or has none
 */
export async function connectDocker(endpoint: string): Promise<Docker> {
  const docker = clientFor(endpoint);
  await negotiate(docker, endpoint);
  return docker;
}

/**
 * Sets the client's API version. It must be repeated if the daemon may have been upgraded.
 * @throws CriError if the daemon is unreachable or has no supported API version
 */
export async function negotiate(docker: Docker, endpoint: string): Promise<void> {
  const what = "cannot connect to the Docker daemon";
  const offered = await clientFor(endpoint)
    .version()
    .catch((error: Error) => {
      throw criErrors.failed(what, error.message);
    });
  const version = negotiateApiVersion(offered);
  if (!version) {
    const { oldest, newest } = DOCKER_API_VERSIONS;
    throw criErrors.failed(
      what,
      `it has the API versions ${offered.MinAPIVersion} to ${offered.ApiVersion}, not ${oldest} to ${newest}`,
    );
  }
  Object.assign(docker.modem, { version: `v${version}` });
}

interface ProgressMessage {
  errorDetail?: { message?: string };
  /** The error message. This field is deprecated since API 1.48. */
  error?: string;
}

/**
 * Waits for the end of a pull or a build.
 * @throws Error if it fails, which the daemon reports in the stream and not in the HTTP status
 */
export async function followProgress(docker: Docker, output: NodeJS.ReadableStream): Promise<void> {
  const messages = await new Promise<ProgressMessage[]>((resolve, reject) =>
    docker.modem.followProgress(output, (error, all) => (error ? reject(error) : resolve(all))),
  );
  const failure = messages
    .map(({ errorDetail, error }) => errorDetail?.message ?? error)
    .find(Boolean);
  if (failure) throw new Error(failure);
}

function clientFor(endpoint: string): Docker {
  const unix = /^unix:\/\/(.*)$/.exec(endpoint);
  if (unix) return new Docker({ socketPath: unix[1] });
  const tcp = captures(/^(?:tcp|http):\/\/([^:/]+):(\d+)$/, endpoint, 2);
  if (tcp) return new Docker({ host: tcp[0], port: Number(tcp[1]) });
  throw criErrors.invalid(
    `--docker-endpoint takes unix:///path or tcp://host:port, not ${JSON.stringify(endpoint)}`,
  );
}

/**
 * Returns the HTTP status of the daemon's response, or undefined if the error didn't come from the
 * daemon.
 */
export function getHttpStatus(error: unknown): number | undefined {
  return (error as { statusCode?: number }).statusCode;
}

/** Returns the daemon's error message as the docker command prints it. */
export function daemonMessage(error: unknown): string {
  const { json, message } = error as { json?: { message?: string }; message?: string };
  const text = json?.message ?? message ?? String(error);
  return text.replace(/^\(HTTP code \d+\) [^-]*- /, "").trim();
}

/**
 * Returns the message with which Docker's own client reports a failed call: either the daemon's
 * response, or that nothing listens on its socket.
 */
export function describeFailure(error: unknown): string {
  const { syscall, address } = error as NodeJS.ErrnoException & { address?: string };
  if (syscall === "connect" && address?.startsWith("/")) {
    return `Cannot connect to the Docker daemon at unix://${address}. Is the docker daemon running?`;
  }
  return `Error response from daemon: ${daemonMessage(error)}`;
}

/**
 * Waits for a call to the daemon.
 * @throws CriError with the daemon's message if the call fails
 */
export async function daemon<T>(what: string, call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof CriError) throw error;
    if (getHttpStatus(error) === 404) {
      throw new CriError(NOT_FOUND, `${what}: ${daemonMessage(error)}`, {}, { cause: error });
    }
    throw criErrors.failed(what, describeFailure(error));
  }
}

/** Awaits an idempotent call. "Not found" and "not modified" count as success. */
export async function ignoreStatuses(call: Promise<unknown>, allowed = [304, 404]): Promise<void> {
  await call.catch((error) => {
    if (!allowed.includes(getHttpStatus(error) ?? 0)) throw error;
  });
}

/**
 * Handles a rejection by turning "not found" into undefined. Any other error, such as a daemon that
 * is down, is rethrown.
 */
export function undefinedIfNotFound(error: unknown): undefined {
  if (!(error instanceof CriError && error.code === NOT_FOUND)) throw error;
}
