import type { IncomingMessage } from "node:http";
import { apiError, FieldErrors, invalidError, type ResourceDefinition } from "@flotilla/api";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import { readInteger } from "../registry/options.ts";
import type { Call } from "../request/call.ts";
import type { Reply, StreamResponse } from "../request/reply.ts";
import { isTrue } from "../request/request-info.ts";
import { type KubeletClient, readText } from "./kubelet-client.ts";
import { podTarget, resolveContainer } from "./pod-target.ts";

/** Handles GET pods/NAME/log by streaming the kubelet's response as fast as the client reads it. */
export function logs(kubelets: KubeletClient): Operation {
  return async (ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> => {
    const { pod, node } = await podTarget(ctx, call, def);
    const container = resolveContainer(pod, call.query.get("container"));
    const path = `/containerLogs/${[call.info.namespace, call.info.name, container].map(encodeURIComponent).join("/")}?${toKubeletLogOptions(call)}`;
    const skipTlsVerify = flag(call.query, "insecureSkipTLSVerifyBackend");
    const backendResponse = await kubelets.request(node, {
      method: "GET",
      path,
      signal: call.signal,
      skipTlsVerify,
    });
    if (backendResponse.statusCode !== 200) {
      throw await readKubeletError(backendResponse, call.info.name);
    }
    return { type: "stream", serve: (response) => streamLogs(backendResponse, response) };
  };
}

const flag = (query: URLSearchParams, name: string): boolean =>
  query.has(name) && isTrue(query.get(name));

const STREAMS = ["All", "Stdout", "Stderr"];

/**
 * Converts the PodLogOptions in a query to the kubelet's parameters.
 * @throws ApiError BadRequest if a number or time can't be parsed; ApiError Invalid if a value
 *   isn't allowed
 */
export function toKubeletLogOptions({
  info,
  query,
}: Pick<Call, "info" | "query">): URLSearchParams {
  const errors = new FieldErrors();

  const number = (field: string, min: 0 | 1) => {
    const value = readInteger(query, field);
    if (value !== undefined && value < min) {
      errors.invalid(
        field,
        value,
        min === 0 ? "must be greater than or equal to 0" : "must be greater than 0",
      );
    }
    return value;
  };

  const sinceTime = query.get("sinceTime") ?? "";
  if (sinceTime !== "" && Number.isNaN(Date.parse(sinceTime))) {
    throw apiError(
      "BadRequest",
      `parsing time ${JSON.stringify(sinceTime)} as "2006-01-02T15:04:05Z07:00": cannot parse it`,
    );
  }

  const numbers = {
    tailLines: number("tailLines", 0),
    limitBytes: number("limitBytes", 1),
    sinceSeconds: number("sinceSeconds", 1),
  };
  if (numbers.sinceSeconds !== undefined && sinceTime !== "") {
    errors.forbidden("", "at most one of `sinceTime` or `sinceSeconds` may be specified");
  }

  const stream = query.get("stream") || "All";
  if (!STREAMS.includes(stream)) {
    errors.notSupported("stream", stream, STREAMS);
  } else if (stream !== "All" && numbers.tailLines !== undefined) {
    errors.forbidden("", "`tailLines` and specific `stream` are mutually exclusive for now");
  }
  if (!errors.empty) throw invalidError("", "PodLogOptions", info.name, errors);

  const options = new URLSearchParams();
  for (const name of ["follow", "previous", "timestamps"]) {
    if (flag(query, name)) options.set(name, "true");
  }
  for (const [name, value] of Object.entries(numbers)) {
    if (value !== undefined) options.set(name, String(value));
  }
  if (sinceTime !== "") options.set("sinceTime", sinceTime);
  if (stream !== "All") options.set("stream", stream);
  return options;
}

/** Converts a kubelet's error response to an ApiError. */
async function readKubeletError(backendResponse: IncomingMessage, pod: string): Promise<Error> {
  const text = await readText(backendResponse);
  if (backendResponse.statusCode === 400) return apiError("BadRequest", text);
  // It is the API server's own certificate that the kubelet has rejected.
  if (backendResponse.statusCode === 401) {
    return apiError(
      "Unauthorized",
      `the server has asked for the client to provide credentials ( pods/log ${pod})`,
      { kind: "pods/log", name: pod },
    );
  }
  if (backendResponse.statusCode === 404) {
    return apiError(
      "NotFound",
      `the server could not find the requested resource ( pods/log ${pod})`,
      { kind: "pods/log", name: pod },
    );
  }
  return apiError(
    "InternalError",
    `Internal error occurred: ${text || `the kubelet returned ${backendResponse.statusCode}`}`,
  );
}

function streamLogs(backendResponse: IncomingMessage, response: StreamResponse): Promise<void> {
  response.writeHead(200, { "Content-Type": "text/plain", "Cache-Control": "no-cache, private" });
  response.flushHeaders();
  return new Promise((resolve) => {
    backendResponse.on("data", (data: Buffer) => {
      if (!response.write(data)) backendResponse.pause();
    });
    response.on("drain", () => backendResponse.resume());
    backendResponse.on("error", () => {});
    backendResponse.on("close", () => {
      response.end();
      resolve();
    });
    response.on("close", () => {
      backendResponse.destroy();
      resolve();
    });
  });
}
