import { ContainerState } from "@flotilla/rpc/cri";
import type { KubeletComponents } from "../../components.ts";
import { LABEL } from "../../cri/labels.ts";
import type { Pod } from "../../pods/pod.ts";
import type { WorkerDeps } from "../../worker/deps.ts";
import { type Handler, respondJson } from "../http.ts";

const list = (items: object[]) => ({ kind: "PodList", apiVersion: "v1", metadata: {}, items });

/** Serves /pods, which lists the pods that should run on this node, with their status. */
export const podsHandler =
  ({ workers, status }: Pick<KubeletComponents, "workers" | "status">): Handler =>
  async (_request, response) => {
    const pods = workers.all().map(({ pod }): Pod => ({ ...pod, status: status.current(pod) }));
    respondJson(response, list(pods));
  };

/**
 * Serves /runningpods/, which lists everything that the runtime runs, including pods that the
 * kubelet doesn't know.
 */
export const runningPodsHandler =
  ({ runtime }: Pick<WorkerDeps, "runtime">): Handler =>
  async (_request, response) => {
    const containers = (await runtime.listContainers()).filter(
      ({ state }) => state === ContainerState.CONTAINER_RUNNING,
    );
    const pods = new Map<
      string,
      { metadata: object; spec: { containers: object[] }; status: object }
    >();
    for (const { labels, image, metadata } of containers) {
      const uid = labels[LABEL.podUid];
      if (!uid) continue;
      const known = pods.get(uid) ?? {
        metadata: { name: labels[LABEL.podName], namespace: labels[LABEL.podNamespace], uid },
        spec: { containers: [] },
        status: {},
      };
      known.spec.containers.push({
        name: labels[LABEL.containerName] ?? metadata?.name,
        image: image?.image,
        resources: {},
      });
      pods.set(uid, known);
    }
    respondJson(response, list([...pods.values()]));
  };
