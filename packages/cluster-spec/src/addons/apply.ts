import {
  ClusterRoleBindings,
  ClusterRoles,
  type ConfigMap,
  ConfigMaps,
  CSIDrivers,
  CustomResourceDefinitions,
  DaemonSets,
  Deployments,
  IngressClasses,
  isAlreadyExists,
  isNotFound,
  type KubeObject,
  type ResourceType,
  RoleBindings,
  Roles,
  RuntimeClasses,
  ServiceAccounts,
  Services,
  StorageClasses,
} from "@flotilla/api";
import { type Clock, readJson, retry } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "../spec.ts";
import { autoscaler, autoscalerAccount, cloudDisk, diskClass, diskDriver } from "./cloud.ts";
import { ClusterTaintPolicies, failoverPolicy, federationApi } from "./federation/index.ts";
import { gatewayApi } from "./gateway-api/definitions.ts";
import { GatewayClasses, gatewayClass, ingressClass, ingressDeployment, ingressService, ingressServiceAccount } from "./ingress.ts";
import { kubeadmConfig } from "./kubeadm.ts";
import { HOST_ACCOUNTS, podNetwork, proxierBinding, proxyConfig } from "./multi-host.ts";
import { type AddonFacts, configMap, corefile, dnsDeployment, dnsService, kubeProxy, runtimeClass } from "./objects.ts";
import { planAddon } from "./plan.ts";
import { federationPermissions, permissions } from "./rbac.ts";
import { standardStorageClass } from "./storage-class.ts";

/**
 * Name of the ConfigMap in kube-system that holds each add-on as flotillad last wrote it. The record is kept in the cluster
 * itself, so it disappears together with the objects that it describes.
 */
export const ADDON_RECORD = "flotilla-addons";
const SYSTEM = "kube-system";

const RBAC_TYPES: Record<string, ResourceType> = {
  ClusterRole: ClusterRoles,
  ClusterRoleBinding: ClusterRoleBindings,
  Role: Roles,
  RoleBinding: RoleBindings,
};

type Addon = [ResourceType<KubeObject>, KubeObject];
const addon = <T>(type: ResourceType<T>, object: unknown): Addon => [type as ResourceType<KubeObject>, object as KubeObject];

const forHosts = (spec: ClusterSpec): Addon[] => [
  ...HOST_ACCOUNTS.map((account) => addon(ServiceAccounts, account)),
  addon(ClusterRoleBindings, proxierBinding),
  addon(ConfigMaps, proxyConfig(spec)),
];

const forCloud = (facts: AddonFacts): Addon[] => [
  addon(DaemonSets, cloudDisk(facts)),
  addon(CSIDrivers, diskDriver),
  addon(StorageClasses, diskClass),
  addon(ServiceAccounts, autoscalerAccount),
  addon(Deployments, autoscaler(facts)),
];

/**
 * The objects that every cluster has on top of its control plane, as kubeadm's addon phase creates them. Those of a group are written at
 * the same time, and after the groups before it. What a new cluster waits for comes first.
 */
const addonsOf = (facts: AddonFacts): Addon[][] => (facts.spec.federation ? federationAddons() : clusterAddons(facts));

/** A federation runs no pods, so it only needs its own kinds. */
const federationAddons = (): Addon[][] => [
  [
    ...[...permissions(), ...federationPermissions()].map((object) => addon(RBAC_TYPES[object.kind]!, object)),
    ...federationApi.map((definition) => addon(CustomResourceDefinitions, definition)),
  ],
  [addon(ClusterTaintPolicies, failoverPolicy)],
];

const clusterAddons = (facts: AddonFacts): Addon[][] => [
  [
    ...permissions({ onHosts: facts.spec.onHosts !== undefined, hasCloud: facts.spec.cloud !== undefined }).map((object) =>
      addon(RBAC_TYPES[object.kind]!, object),
    ),
    ...["docker", "process", "containerd", "hollow"].map((handler) => addon(RuntimeClasses, runtimeClass(handler))),
    addon(ConfigMaps, corefile()),
    addon(Services, dnsService(facts.spec)),
    ...(facts.spec.onHosts ? forHosts(facts.spec) : []),
  ],
  facts.spec.onHosts ? [addon(DaemonSets, podNetwork(facts))] : [],
  [addon(DaemonSets, kubeProxy(facts)), addon(Deployments, dnsDeployment(facts))],
  [
    addon(StorageClasses, standardStorageClass(facts)),
    ...(facts.spec.cloud ? forCloud(facts) : []),
    addon(ServiceAccounts, ingressServiceAccount),
    addon(IngressClasses, ingressClass),
    ...gatewayApi.map((definition) => addon(CustomResourceDefinitions, definition)),
  ],
  [addon(GatewayClasses, gatewayClass), addon(Services, ingressService), addon(Deployments, ingressDeployment(facts))],
];

/** Creates or updates the add-ons. Returns a message for each one that users have deleted or changed and that stays as they left it. */
export async function applyAddons(
  client: ApiClient,
  clock: Clock,
  facts: AddonFacts,
  info: { kubeconfig: string; config: string },
): Promise<string[]> {
  const record = await client.get(ConfigMaps, ADDON_RECORD, { namespace: SYSTEM }).catch(absent);
  const written: Record<string, string> = { ...record?.data };
  const kept: string[] = [];
  const write = async ([type, object]: Addon) => {
    const key = keyOf(object);
    const last = written[key] === undefined ? undefined : (readJson(written[key]) as KubeObject);
    const how = await put(client, clock, type, object, last);
    if (how) kept.push(`${object.kind} ${object.metadata.name} was ${how} and is left unchanged`);
    else written[key] = JSON.stringify(object);
  };
  for (const group of addonsOf(facts)) await Promise.all(group.map(write));
  const overwrite = (map: ConfigMap) => putObject(client, clock, ConfigMaps as ResourceType<KubeObject>, map as KubeObject);
  // These ConfigMaps describe the cluster. They are always overwritten, so that they stay true.
  await Promise.all([
    overwrite(configMap("cluster-info", "kube-public", { kubeconfig: info.kubeconfig })),
    overwrite(kubeadmConfig(facts.spec)),
    overwrite(configMap("flotilla-config", SYSTEM, { ClusterConfiguration: info.config })),
    overwrite(configMap(ADDON_RECORD, SYSTEM, written)),
  ]);
  return kept;
}

/** Key of an object in the record. Keys of a ConfigMap may contain neither "/" nor ":". */
const keyOf = ({ kind, metadata }: KubeObject): string => `${kind}.${metadata.name}`.replaceAll(/[^-._a-zA-Z0-9]/g, "_");

/** Creates or updates one add-on. If a user has deleted or changed it, it stays so, and the result says which of the two. */
async function put(
  client: ApiClient,
  clock: Clock,
  type: ResourceType<KubeObject>,
  object: KubeObject,
  last: KubeObject | undefined,
): Promise<"deleted" | "changed" | undefined> {
  const { name, namespace } = object.metadata;
  const isDefinition = type.kind === CustomResourceDefinitions.kind;
  // A new cluster has none of the add-ons, so most of them can be created without asking first.
  if (!last && !isDefinition && (await create(client, clock, type, object))) return undefined;
  const live = await client.get(type, name!, { namespace }).catch(absent);
  // Definitions that users have installed before may be newer than ours.
  if (isDefinition && live && !last) return undefined;
  const plan = planAddon(last, live, object);
  if (plan.kind === "theirs") return plan.how;
  if (plan.kind === "create") await (isDefinition ? applyForKubectl(client, type, object) : create(client, clock, type, object));
  if (plan.kind === "patch") await client.patch(type, name!, { type: "merge", body: plan.body }, { namespace, fieldManager: "flotilla" });
  return undefined;
}

/**
 * Creates a definition in the name of kubectl. People install newer releases of the Gateway API by `kubectl apply --server-side`,
 * which would otherwise report conflicts.
 */
const applyForKubectl = (client: ApiClient, type: ResourceType<KubeObject>, object: KubeObject) =>
  client.patch(type, object.metadata.name!, { type: "apply", body: object }, { fieldManager: "kubectl" });

/** Creates an object. If it exists already, its fields get these values. */
export async function putObject(client: ApiClient, clock: Clock, type: ResourceType<KubeObject>, object: KubeObject): Promise<void> {
  const { name, namespace } = object.metadata;
  if (await create(client, clock, type, object)) return;
  await client.patch(type, name!, { type: "merge", body: object }, { namespace, fieldManager: "flotilla" });
}

const NAMESPACE_PATIENCE_MS = 10_000;

/** Creates an object. Resolves to false if it exists already. */
async function create(client: ApiClient, clock: Clock, type: ResourceType<KubeObject>, object: KubeObject): Promise<boolean> {
  // A namespace such as kube-public is created a moment after the API server starts to respond.
  const options = { timeout_ms: NAMESPACE_PATIENCE_MS, interval_ms: 100, isRetriable: isNotFound };
  try {
    await retry(clock, options, () => client.create(type, object, { fieldManager: "flotilla" }));
    return true;
  } catch (error) {
    if (isAlreadyExists(error)) return false;
    throw error;
  }
}

function absent(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
