/** Updates name references after objects have been renamed. */
import { isObject } from "@flotilla/api";
import { changeFields, podSpecPath } from "./fields.ts";
import type { Resource } from "./resource.ts";

/** The pod spec fields that refer to each kind. */
const IN_PODS: Readonly<Record<string, readonly string[]>> = {
  ConfigMap: [
    ...["volumes/configMap/name", "volumes/projected/sources/configMap/name"],
    ...[
      "containers/env/valueFrom/configMapKeyRef/name",
      "initContainers/env/valueFrom/configMapKeyRef/name",
    ],
    ...["containers/envFrom/configMapRef/name", "initContainers/envFrom/configMapRef/name"],
  ],
  Secret: [
    ...[
      "volumes/secret/secretName",
      "volumes/projected/sources/secret/name",
      "imagePullSecrets/name",
    ],
    ...[
      "containers/env/valueFrom/secretKeyRef/name",
      "initContainers/env/valueFrom/secretKeyRef/name",
    ],
    ...["containers/envFrom/secretRef/name", "initContainers/envFrom/secretRef/name"],
  ],
  ServiceAccount: ["serviceAccountName"],
  PersistentVolumeClaim: ["volumes/persistentVolumeClaim/claimName"],
  PriorityClass: ["priorityClassName"],
};

const WORKLOADS = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];
const ROLES = "rules/resourceNames";
const NGINX = "metadata/annotations/nginx.ingress.kubernetes.io\\/";

/** The fields of other objects that refer to each kind. */
const NAME_REFERENCES: readonly (readonly [target: string, referrer: string, path: string])[] = [
  ...WORKLOADS.map(
    (target) => [target, "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"] as const,
  ),
  ...["ConfigMap", "Secret"].flatMap((target) =>
    ["Role", "ClusterRole"].map((referrer) => [target, referrer, ROLES] as const),
  ),
  ["ConfigMap", "Ingress", `${NGINX}fastcgi-params-configmap`],
  ["Secret", "Ingress", "spec/tls/secretName"],
  ["Secret", "Ingress", "metadata/annotations/ingress.kubernetes.io\\/auth-secret"],
  ["Secret", "Ingress", `${NGINX}auth-secret`],
  ["Secret", "Ingress", `${NGINX}auth-tls-secret`],
  ["Secret", "ServiceAccount", "imagePullSecrets/name"],
  ...["secretName", "adminSecretName", "userSecretName", "secretRef"].map(
    (name) => ["Secret", "StorageClass", `parameters/${name}`] as const,
  ),
  ["Secret", "PersistentVolume", "spec/azureFile/secretName"],
  ["Service", "StatefulSet", "spec/serviceName"],
  ["Service", "Ingress", "spec/rules/http/paths/backend/service/name"],
  ["Service", "Ingress", "spec/defaultBackend/service/name"],
  ["Service", "APIService", "spec/service/name"],
  ["Service", "ValidatingWebhookConfiguration", "webhooks/clientConfig/service"],
  ["Service", "MutatingWebhookConfiguration", "webhooks/clientConfig/service"],
  ["Role", "RoleBinding", "roleRef/name"],
  ["ClusterRole", "RoleBinding", "roleRef/name"],
  ["ClusterRole", "ClusterRoleBinding", "roleRef/name"],
  ["ServiceAccount", "RoleBinding", "subjects"],
  ["ServiceAccount", "ClusterRoleBinding", "subjects"],
  ["PersistentVolume", "PersistentVolumeClaim", "spec/volumeName"],
  ["PersistentVolume", "ClusterRole", ROLES],
  ["StorageClass", "PersistentVolume", "spec/storageClassName"],
  ["StorageClass", "PersistentVolumeClaim", "spec/storageClassName"],
  ["StorageClass", "StatefulSet", "spec/volumeClaimTemplates/spec/storageClassName"],
  ["IngressClass", "Ingress", "spec/ingressClassName"],
  ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "spec/policyName"],
];

export function fixReferences(resources: readonly Resource[]): void {
  for (const referrer of resources) {
    const pod = podSpecPath(referrer.kind);
    for (const [target, paths] of Object.entries(pod ? IN_PODS : {})) {
      for (const path of paths) fixField(referrer, target, pod + path, resources);
    }
    for (const [target, kind, path] of NAME_REFERENCES) {
      if (kind === referrer.kind) fixField(referrer, target, path, resources);
    }
  }
}

function fixField(
  referrer: Resource,
  target: string,
  path: string,
  resources: readonly Resource[],
): void {
  const found = (name: unknown, namespace?: unknown) =>
    findReferral(referrer, target, String(name), namespace, resources)?.now;
  const changed = (value: unknown): unknown => {
    if (typeof value === "string") return found(value)?.name ?? value;
    if (Array.isArray(value)) return value.map(changed);
    if (!isObject(value)) return value;
    const now = found(value["name"], value["namespace"]);
    return now
      ? { ...value, name: now.name, ...(now.namespace && { namespace: now.namespace }) }
      : value;
  };
  changeFields(referrer.object, path, (value, parent) => {
    // A roleRef names the kind that it refers to.
    if (path === "roleRef/name" && parent["kind"] !== target) return value;
    return changed(value);
  });
}

/**
 * Finds the object that once had this name. If there are several, prefers the one with the
 * referrer's prefixes and suffixes.
 */
function findReferral(
  referrer: Resource,
  target: string,
  name: string,
  namespace: unknown,
  resources: readonly Resource[],
): Resource | undefined {
  const isInScope = (one: Resource) =>
    referrer.isClusterScoped ||
    one.isClusterScoped ||
    target === "ServiceAccount" ||
    (one.now.namespace ?? "default") === (referrer.now.namespace ?? "default");
  const found = resources.filter(
    (one) =>
      one.kind === target &&
      one.names.some(
        (old) =>
          old.name === name &&
          (namespace === undefined ||
            (old.namespace ?? "default") === namespace ||
            one.now.namespace === namespace),
      ) &&
      isInScope(one),
  );
  if (found.length < 2) return found[0];
  const same = found.filter(({ affixes }) => affixes === referrer.affixes);
  return (
    same[0] ?? (found.every(({ now }) => now.name === found[0]?.now.name) ? found[0] : undefined)
  );
}
