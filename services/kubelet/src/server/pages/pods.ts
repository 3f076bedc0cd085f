import type { Pod } from "@flotilla/api";
import { ContainerState } from "@flotilla/rpc/cri";
import { LABEL } from "../../cri/labels.ts";
import type { KubeletParts } from "../../parts.ts";
import type { Kit } from "../../worker/kit.ts";
import { answerJson, type Page } from "../http.ts";

const list = (items: object[]) => ({ kind: "PodList", apiVersion: "v1", metadata: {}, items });

/** /pods: lists the pods that should run on this node, with their status. */
export const podsPage =
  ({ workers, status }: Pick<KubeletParts, "workers" | "status">): Page =>
  async (_request, response) => {
    const pods = workers.all().map(({ pod }): Pod => ({ ...pod, status: status.current(pod) }));
    answerJson(response, list(pods));
  };

/** /runningpods/: lists everything that the runtime runs, including pods that the kubelet doesn't know. */
export const runningPodsPage =
  ({ runtime }: Pick<Kit, "runtime">): Page =>
  async (_request, response) => {
    const containers = (await runtime.listContainers()).filter(({ state }) => state === ContainerState.CONTAINER_RUNNING);
    const pods = new Map<string, { metadata: object; spec: { containers: object[] }; status: object }>();
    for (const { labels, image, metadata } of containers) {
      const uid = labels[LABEL.podUid];
      if (!uid) continue;
      const known = pods.get(uid) ?? {
        metadata: { name: labels[LABEL.podName], namespace: labels[LABEL.podNamespace], uid },
        spec: { containers: [] },
        status: {},
      };
      known.spec.containers.push({ name: labels[LABEL.containerName] ?? metadata?.name, image: image?.image, resources: {} });
      pods.set(uid, known);
    }
    answerJson(response, list([...pods.values()]));
  };
