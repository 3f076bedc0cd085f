import type { ServerResponse } from "node:http";
import { apiError } from "@flotilla/api";
import type { streamLog } from "@flotilla/cri/log-file.ts";
import type { LogStreamName } from "@flotilla/cri/log-format.ts";
import type { LogOptions } from "@flotilla/cri/log-stream.ts";
import type { KubeletComponents } from "../../components.ts";
import type { ObservedContainer } from "../../cri/observed.ts";
import { allContainers, allStatuses } from "../../pods/pod.ts";
import { findPod, type HandlerDeps, logContainerId } from "../find.ts";
import { type Handler, HttpError, TEXT } from "../http.ts";

/**
 * Serves /containerLogs/NAMESPACE/POD/CONTAINER, which returns the log for `kubectl logs`.
 * @param stream reads the log at a path
 */
export const containerLogsHandler =
  (
    components: HandlerDeps & { readonly status: Pick<KubeletComponents["status"], "current"> },
    stream: typeof streamLog,
  ): Handler =>
  async ({ params, query, signal }, response) => {
    const { clock, podCache } = components.workerDeps;
    const options = logOptions(query, clock.now());

    const pod = findPod(components, params);
    const container = params.container!;
    if (!allContainers(pod).some(({ name }) => name === container)) {
      throw new HttpError(
        404,
        `container ${JSON.stringify(container)} not found in pod ${JSON.stringify(params.pod)}`,
      );
    }

    const id = logContainerId(
      pod,
      allStatuses(components.status.current(pod)),
      container,
      isTrue(query.get("previous")),
    );

    const withId = ({ containers }: { containers: readonly ObservedContainer[] }) =>
      containers.find((each) => each.id === id);
    const uid = pod.metadata.uid;
    // A container that has just started and exited may be in the status, but not yet in the pod
    // cache.
    const found = withId(await podCache.get(uid, 0)) ?? withId(await podCache.fetch(uid));
    const lost = () =>
      apiError("BadRequest", `the log of container "${container}" is no longer on this node`);
    if (!found?.logPath) throw lost();

    const running = async () => withId(await podCache.get(uid, 0))?.state === "running";
    const start = () => {
      response.writeHead(200, { "Content-Type": TEXT });
      response.flushHeaders();
    };
    const write = (data: Buffer) => writeWithBackpressure(response, data, signal);

    try {
      await stream(found.logPath, options, { clock, running, start, write }, signal);
    } catch (error) {
      throw (error as NodeJS.ErrnoException).code === "ENOENT" ? lost() : error;
    }
    response.end();
  };

function writeWithBackpressure(
  response: ServerResponse,
  data: Buffer,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    if (response.write(data)) return resolve();
    const done = () => {
      response.off("drain", done);
      signal.removeEventListener("abort", done);
      resolve();
    };
    response.on("drain", done);
    signal.addEventListener("abort", done);
  });
}

const isTrue = (value: string | null): boolean =>
  value !== null && value !== "0" && value.toLowerCase() !== "false";

const STREAMS: Record<string, LogStreamName | undefined> = {
  All: undefined,
  Stdout: "stdout",
  Stderr: "stderr",
};

/**
 * Parses the parameters of PodLogOptions. `tail` is an older name of `tailLines`.
 * @throws HttpError if a parameter is malformed or out of range
 */
export function logOptions(query: URLSearchParams, nowMs: number): LogOptions {
  const number = (name: string, min: number): number | undefined => {
    const text = query.get(name);
    if (text === null || text === "") return undefined;
    if (!/^-?\d+$/.test(text)) throw new HttpError(400, '{"message": "Unable to decode query."}');
    if (Number(text) < min) throw new HttpError(422, '{"message": "Invalid request."}');
    return Number(text);
  };
  const sinceSeconds = number("sinceSeconds", 1);
  const sinceTime = query.get("sinceTime");
  const sinceMs = sinceTime ? Date.parse(sinceTime) : sinceSeconds && nowMs - sinceSeconds * 1000;
  const stream = query.get("stream") || "All";
  if (Number.isNaN(sinceMs)) throw new HttpError(400, '{"message": "Unable to decode query."}');
  if ((sinceTime && sinceSeconds) || !Object.hasOwn(STREAMS, stream)) {
    throw new HttpError(422, '{"message": "Invalid request."}');
  }
  return {
    follow: isTrue(query.get("follow")),
    timestamps: isTrue(query.get("timestamps")),
    sinceMs,
    tailLines:
      number("tailLines", 0) ?? (query.get("tail") === "all" ? undefined : number("tail", 0)),
    limitBytes: number("limitBytes", 1),
    stream: STREAMS[stream],
  };
}
