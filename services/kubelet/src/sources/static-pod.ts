import { createHash } from "node:crypto";
import { type Container, referencesOfStaticPod } from "@flotilla/api";
import { applyAppArmorAnnotations } from "@flotilla/api/kinds/core/pod-spec/app-armor.ts";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { rfc3339 } from "@flotilla/base";
import { defaultPullPolicy } from "@flotilla/oci/reference.ts";
import { parseAllDocuments } from "yaml";
import { HASH_ANNOTATION, type Pod, SEEN_ANNOTATION, SOURCE_ANNOTATION } from "../pods/pod.ts";

/**
 * Parses the pods of a manifest. It adds the defaults that the API server would set, and a UID that
 * is a hash of the content.
 * @throws Error if the manifest is invalid
 */
export function parseManifest(text: string, file: string, nodeName: string, nowMs: number): Pod[] {
  const pods = parseAllDocuments(text, KUBERNETES_YAML)
    .map((document) => {
      if (document.errors[0]) throw new Error(document.errors[0].message);
      return document.toJS() as Pod | null;
    })
    .filter((pod) => pod !== null);
  // This also happens if the file is just being written.
  if (pods.length === 0) throw new Error("it is empty");
  return pods.map((pod) => {
    if (pod.kind !== "Pod" || !pod.metadata?.name || !pod.spec?.containers?.length) {
      throw new Error("not a pod with a name and containers");
    }
    const reference = referencesOfStaticPod(pod);
    if (reference) throw new Error(`static pods may not reference ${reference}`);
    return withDefaults(pod, file, nodeName, nowMs);
  });
}

function withDefaults(pod: Pod, file: string, nodeName: string, nowMs: number): Pod {
  const hash = createHash("md5")
    .update(JSON.stringify(pod))
    .update(`host:${nodeName}`)
    .update(`file:${file}`)
    .digest("hex");
  applyAppArmorAnnotations(pod.spec, pod.metadata.annotations ?? {});

  return {
    ...pod,
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...pod.metadata,
      name: `${pod.metadata.name}-${nodeName}`,
      namespace: pod.metadata.namespace ?? "default",
      uid: hash,
      // A changed manifest leads to a new pod, so the generation is always 1.
      generation: 1,
      annotations: {
        ...pod.metadata.annotations,
        [HASH_ANNOTATION]: hash,
        [SEEN_ANNOTATION]: rfc3339(nowMs),
        [SOURCE_ANNOTATION]: "file",
      },
    },
    spec: defaultSpec(pod.spec, nodeName),
  };
}

function defaultSpec(spec: NonNullable<Pod["spec"]>, nodeName: string): NonNullable<Pod["spec"]> {
  return {
    restartPolicy: "Always",
    dnsPolicy: "ClusterFirst",
    terminationGracePeriodSeconds: 30,
    enableServiceLinks: true,
    schedulerName: "default-scheduler",
    securityContext: {},
    ...spec,
    nodeName,
    // Static pods tolerate all taints with the effect NoExecute, so they are never evicted from
    // their node.
    tolerations: [...(spec.tolerations ?? []), { effect: "NoExecute", operator: "Exists" }],
    containers: spec.containers.map(defaultContainer),
    ...(spec.initContainers ? { initContainers: spec.initContainers.map(defaultContainer) } : {}),
  };
}

function defaultContainer(container: Container): Container {
  return {
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    imagePullPolicy: defaultPullPolicy(container.image ?? ""),
    resources: {},
    ...container,
    ports: container.ports?.map((p) => ({ protocol: "TCP", ...p })),
    ...Object.fromEntries(
      (["livenessProbe", "readinessProbe", "startupProbe"] as const)
        .map((k) => [k, container[k] && defaultProbe(container[k])] as const)
        .filter(([, probe]) => probe),
    ),
  };
}

function defaultProbe(
  probe: NonNullable<Container["livenessProbe"]>,
): NonNullable<Container["livenessProbe"]> {
  return {
    timeoutSeconds: 1,
    periodSeconds: 10,
    successThreshold: 1,
    failureThreshold: 3,
    ...probe,
  };
}
