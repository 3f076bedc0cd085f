import type { Container } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import type { Runtime } from "../cri/runtime.ts";
import { expand } from "../env/expand.ts";
import { formatError } from "../errors.ts";
import { type HttpTarget, httpTarget, resolvePort, unknownPortMessage } from "./targets.ts";
import type { ProbeSpec } from "./thresholds.ts";

const CANCELLED = 1;
const DEADLINE_EXCEEDED = 4;
const UNAVAILABLE = 14;

export const NOT_HTTPS = "http: server gave HTTP response to HTTPS client";

export interface HttpResult {
  status: number;
  /** The beginning of the body. */
  body: string;
  location?: string | undefined;
}

/**
 * How probes connect to containers. Each call rejects with upstream's message if the container
 * doesn't respond in time.
 */
export interface ProbeClient {
  execSync: Runtime["execSync"];
  /**
   * Sends a GET request, and follows redirects to the same host.
   * @param limit a timeout in milliseconds, or a signal that aborts it
   */
  httpGet(target: HttpTarget, limit: number | AbortSignal): Promise<HttpResult>;
  tcpConnect(host: string, port: number, timeoutMs: number): Promise<void>;
  /** Returns the status of a gRPC service, such as "SERVING". */
  checkHealth(address: string, service: string, timeoutMs: number): Promise<string>;
}

export interface ProbeTarget {
  container: Container;
  containerId: string;
  podIP: string;
}

export interface ProbeResult {
  success: boolean;
  output: string;
  /** Set if the probe succeeded with a warning. */
  warning?: string;
  /**
   * Set if the command couldn't be run. That doesn't reflect the container's health, so the result
   * is discarded.
   */
  unknown?: boolean;
}

/** One type of probe. `settings` is the field of the probe that has the same name as the type. */
type Handler<Type extends keyof ProbeSpec> = (
  settings: NonNullable<ProbeSpec[Type]>,
  probeClient: ProbeClient,
  target: ProbeTarget,
  timeoutMs: number,
) => Promise<ProbeResult>;

const failure = (output: string): ProbeResult => ({ success: false, output });

const unknownPort = (name: unknown): ProbeResult => ({
  ...failure(unknownPortMessage(name)),
  unknown: true,
});

/** All types of probes. An error that a handler throws is a failure of the probe. */
const HANDLERS: { [Type in "exec" | "httpGet" | "tcpSocket" | "grpc"]: Handler<Type> } = {
  async exec({ command = [] }, probeClient, { container, containerId }, timeoutMs) {
    // As upstream, only literal values from the pod's spec are expanded.
    const values = new Map(container.env?.map(({ name, value = "" }) => [name, value]));
    const args = command.map((word) => expand(word, values));
    const result = await probeClient.execSync(containerId, args, Math.ceil(timeoutMs / 1000));
    const output = Buffer.concat([result.stdout, result.stderr]).toString("utf8");
    return { success: result.exitCode === 0, output };
  },

  async httpGet(settings, probeClient, { container, podIP }, timeoutMs) {
    const to = httpTarget(settings, container, podIP);
    if (!to) return unknownPort(settings.port);
    const { status, body } = await probeClient.httpGet(to, timeoutMs);
    // Redirects to the same host were followed, so this one leads to another host.
    if (status >= 300 && status < 400) {
      return {
        success: true,
        output: body,
        warning: `Probe terminated redirects, Response body: ${body}`,
      };
    }
    if (status >= 200 && status < 300) return { success: true, output: body };
    return failure(`HTTP probe failed with statuscode: ${status}`);
  },

  async tcpSocket(settings, probeClient, { container, podIP }, timeoutMs) {
    const port = resolvePort(settings.port, container);
    if (port === undefined) return unknownPort(settings.port);
    await probeClient.tcpConnect(settings.host || podIP, port, timeoutMs);
    return { success: true, output: "" };
  },

  async grpc({ port, service = "" }, probeClient, { podIP }, timeoutMs) {
    const address = joinHostPort(podIP, port);
    const status = await probeClient.checkHealth(address, service, timeoutMs).catch((error) => {
      if ((error as { code?: unknown }).code !== UNAVAILABLE) throw error;
      throw new Error(
        `timeout: failed to connect service "${address}" within ${timeoutMs / 1000}s: context deadline exceeded`,
        {
          cause: error,
        },
      );
    });
    return status === "SERVING"
      ? { success: true, output: "" }
      : failure(`service unhealthy (responded with "${status}")`);
  },
};

/** How often a probe is tried if it can't be run at all. */
const ATTEMPTS = 3;

/**
 * Runs a probe, and retries immediately if it couldn't be run. A probe that fails or times out
 * isn't retried.
 */
export async function runProbe(
  probeClient: ProbeClient,
  spec: ProbeSpec,
  target: ProbeTarget,
  timeoutMs: number,
): Promise<ProbeResult | undefined> {
  for (let attempt = 1; ; attempt++) {
    const result = await runOnce(probeClient, spec, target, timeoutMs);
    if ((result && !result.unknown) || attempt === ATTEMPTS) return result;
  }
}

/**
 * Runs a probe once. Never rejects, since every error is a probe failure. The exception is an
 * unavailable runtime, which doesn't reflect the container's health, so the result is undefined.
 */
async function runOnce(
  probeClient: ProbeClient,
  spec: ProbeSpec,
  target: ProbeTarget,
  timeoutMs: number,
): Promise<ProbeResult | undefined> {
  const type = (Object.keys(HANDLERS) as (keyof typeof HANDLERS)[]).find((each) => spec[each]);
  if (!type) return { ...failure("missing probe handler"), unknown: true };
  try {
    // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
    return await (HANDLERS[type] as Handler<any>)(spec[type], probeClient, target, timeoutMs);
  } catch (error) {
    const code = (error as { code?: unknown }).code;
    if (type === "exec" && (code === UNAVAILABLE || code === CANCELLED)) return undefined;
    if (type === "exec" && code === DEADLINE_EXCEEDED) {
      return failure(
        `command timed out: ${JSON.stringify(spec.exec!.command?.join(" "))} timed out after ${timeoutMs / 1000}s`,
      );
    }
    return { ...failure(formatError(error)), ...(type === "exec" ? { unknown: true } : {}) };
  }
}
