import { apiError, type ContainerStatus } from "@flotilla/api";
import type { KubeletComponents } from "../components.ts";
import type { ObservedContainer, ObservedSandbox } from "../cri/observed.ts";
import { allContainers, type Pod } from "../pods/pod.ts";
import { HttpError } from "./http.ts";

/** What handlers need to look up pods and containers. */
export interface HandlerDeps {
  readonly sources: Pick<KubeletComponents["sources"], "byName">;
  readonly workerDeps: Pick<KubeletComponents["workerDeps"], "clock"> & {
    readonly podCache: Pick<KubeletComponents["workerDeps"]["podCache"], "get" | "fetch">;
  };
}

/** What handlers need to run something in a container. */
export type RuntimeHandlerDeps = HandlerDeps & {
  readonly workerDeps: Pick<KubeletComponents["workerDeps"], "runtime">;
};

/**
 * The parameters of a path such as /exec/NAMESPACE/POD/UID/CONTAINER. Only legacy forms contain the
 * UID.
 */
export interface PathParams {
  namespace?: string;
  pod?: string;
  uid?: string;
  container?: string;
}

/**
 * Returns the pod that a path names.
 * @throws HttpError if it doesn't exist
 */
export function findPod(
  components: HandlerDeps,
  { namespace = "", pod: name = "", uid }: PathParams,
): Pod {
  const pod = components.sources.byName(namespace, name);
  if (!pod || (uid && pod.metadata.uid !== uid)) throw new HttpError(404, "pod does not exist");
  return pod;
}

/**
 * Returns the running container that a path names.
 * @throws HttpError if there is none
 */
export async function findRunning(
  components: HandlerDeps,
  params: PathParams,
): Promise<ObservedContainer> {
  const pod = findPod(components, params);
  const observed = await components.workerDeps.podCache.fetch(pod.metadata.uid);
  const found = observed.containers.find(
    (c) => c.name === params.container && c.state === "running",
  );
  if (!found) throw new HttpError(500, `container not found (${JSON.stringify(params.container)})`);
  return found;
}

/**
 * Returns the current sandbox of the pod that a path names.
 * @throws HttpError if there is none
 */
export async function findSandbox(
  components: HandlerDeps,
  params: PathParams,
): Promise<ObservedSandbox> {
  const pod = findPod(components, params);
  const observed = await components.workerDeps.podCache.fetch(pod.metadata.uid);
  const found = observed.sandboxes.find((s) => s.ready);
  if (!found) throw new HttpError(500, `pod not found ("${params.pod}_${params.namespace}")`);
  return found;
}

/**
 * Returns the ID of the container whose log is requested.
 * @param previous whether the log of the instance before the last restart is requested
 * @throws ApiError (BadRequest) with upstream's message
 */
export function logContainerId(
  pod: Pod,
  statuses: readonly ContainerStatus[],
  container: string,
  previous: boolean,
): string {
  const pair = `container "${container}" in pod "${pod.metadata.name}"`;
  if (!allContainers(pod).some((c) => c.name === container)) {
    throw apiError(
      "BadRequest",
      `container ${container} is not valid for pod ${pod.metadata.name}`,
    );
  }

  const status = statuses.find((s) => s.name === container);
  if (!status) throw apiError("BadRequest", `${pair} is not available`);

  const last = status.lastState?.terminated?.containerID;
  const id = (full: string) => full.slice(full.indexOf("://") + 3);
  if (previous) {
    if (last) return id(last);
    throw apiError("BadRequest", `previous terminated ${pair} not found`);
  }

  if (status.state?.running && status.containerID) return id(status.containerID);
  const terminated = status.state?.terminated?.containerID ?? last;
  if (terminated) return id(terminated);

  const reason = status.state?.waiting?.reason ?? "ContainerCreating";
  const pulling = reason === "ErrImagePull" || reason === "ImagePullBackOff";
  throw apiError(
    "BadRequest",
    `${pair} is waiting to start: ${pulling ? "trying and failing to pull image" : reason}`,
  );
}
