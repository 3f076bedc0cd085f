import { apiError, type Pod, type ResourceDefinition } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import type { ServerContext } from "../registry/context.ts";
import { getEntry } from "../registry/reads/get.ts";
import type { Call } from "../request/call.ts";

export interface PodTarget {
  pod: Pod;
  node: string;
}

/**
 * Returns the pod that a stream request names, and its node.
 * @throws ApiError NotFound; ApiError BadRequest if the pod has no node yet
 */
export async function podTarget(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<PodTarget> {
  const { namespace, name } = call.info;
  const pod = (await getEntry(ctx, def, namespace, name)).object as Pod;
  if (!pod.spec?.nodeName) {
    throw apiError("BadRequest", `pod ${name} does not have a host assigned`);
  }
  return { pod, node: pod.spec.nodeName };
}

/**
 * Returns the requested container. Without a name, returns the pod's only container or its
 * annotated default container.
 * @throws ApiError BadRequest if the container doesn't exist, or if a name is required
 */
export function resolveContainer(pod: Pod, requested: string | null): string {
  const spec = pod.spec;
  const { name } = pod.metadata;
  const init = (spec.initContainers ?? []).map((container) => container.name);
  const main = spec.containers.map((container) => container.name);
  const ephemeral = (spec.ephemeralContainers ?? []).map((container) => container.name);
  if (requested) {
    if ([...main, ...init, ...ephemeral].includes(requested)) return requested;
    throw apiError("BadRequest", `container ${requested} is not valid for pod ${name}`);
  }
  if (hasLength(main, 1)) return main[0];
  const annotated = pod.metadata.annotations?.["kubectl.kubernetes.io/default-container"];
  if (annotated && main.includes(annotated)) return annotated;
  const inits = init.length === 0 ? "" : ` or one of the init containers: [${init.join(" ")}]`;
  throw apiError(
    "BadRequest",
    `a container name must be specified for pod ${name}, choose one of: [${main.join(" ")}]${inits}`,
  );
}
