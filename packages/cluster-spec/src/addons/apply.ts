import {
  APIServices,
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
import { GatewayClasses } from "@flotilla/api/gateway-api.ts";
import { type Clock, readJson, retry } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { getDistribution } from "../distribution.ts";
import type { ClusterSpec } from "../spec.ts";
import { autoscaler, autoscalerAccount, cloudDisk, diskClass, diskDriver } from "./cloud.ts";
import { ClusterTaintPolicies, failoverPolicy, federationApi } from "./federation/index.ts";
import { gatewayApi } from "./gateway-api/definitions.ts";
import {
  gatewayClass,
  ingressClass,
  ingressDeployment,
  ingressService,
  ingressServiceAccount,
} from "./ingress.ts";
import { ADMIN_BINDING, kubeadmConfig, kubeletConfigObjects, ROTATION_BINDING } from "./kubeadm.ts";
import { describeRegistry, removeRegistryDescription } from "./local-registry.ts";
import { accessConfig, podNetwork, proxierBinding, serviceAccount } from "./multi-host.ts";
import {
  type AddonConfig,
  configMap,
  corefile,
  dnsDeployment,
  dnsService,
  hasProxyConfig,
  kubeProxy,
  kubeProxyConfig,
  runtimeClass,
} from "./objects.ts";
import { isApplied, planAddon } from "./plan.ts";
import {
  createLeasePermissions,
  federationPermissions,
  permissions,
  podNetworkPermissions,
} from "./rbac.ts";
import {
  ADDON_CONTROLLERS,
  createStandaloneDaemonSets,
  METRICS_API,
  METRICS_SERVICE,
} from "./standalone.ts";
import { standardStorageClass } from "./storage-class.ts";

/**
 * The ConfigMap in kube-system that holds the last-applied state of each addon. It is stored in the
 * cluster itself, so it is deleted together with the objects that it describes.
 */
export const ADDON_RECORD = "flotilla-addons";
const SYSTEM = "kube-system";

const TYPES: Record<string, ResourceType> = {
  ConfigMap: ConfigMaps,
  ClusterRole: ClusterRoles,
  ClusterRoleBinding: ClusterRoleBindings,
  Role: Roles,
  RoleBinding: RoleBindings,
};

type Addon = [ResourceType<KubeObject>, KubeObject];
const addon = <T>(type: ResourceType<T>, object: unknown): Addon => [
  type as ResourceType<KubeObject>,
  object as KubeObject,
];

const accountAddons = (): Addon[] => [
  addon(ServiceAccounts, serviceAccount("kube-proxy")),
  addon(ServiceAccounts, serviceAccount("kube-dns")),
  addon(ClusterRoleBindings, proxierBinding),
];

/**
 * Returns whether the cluster gets the pod network addon. On other clusters, the kubelets connect
 * the pods, or the user installs a network.
 */
const hasNetworkAddon = (spec: ClusterSpec): boolean =>
  spec.multiHost !== undefined ||
  (!getDistribution(spec).capabilities.ownKubelet && !spec.disableDefaultCNI);

const podNetworkAccess = (spec: ClusterSpec): Addon[] => [
  addon(ServiceAccounts, serviceAccount("pod-network")),
  ...podNetworkPermissions().map((object) => addon(TYPES[object.kind]!, object)),
  addon(ConfigMaps, accessConfig("pod-network", spec)),
];

/**
 * Returns the objects for the kubelets' configuration and certificate rotation. `init` creates
 * these itself, in earlier phases.
 */
const kubeletAddons = ({ kubeletConfiguration }: AddonConfig): Addon[] =>
  kubeletConfiguration === undefined
    ? []
    : [...kubeletConfigObjects(kubeletConfiguration), ROTATION_BINDING].map((object) =>
        addon(TYPES[object.kind!]!, object),
      );

const cloudAddons = (config: AddonConfig): Addon[] => [
  addon(DaemonSets, cloudDisk(config)),
  addon(CSIDrivers, diskDriver),
  addon(StorageClasses, diskClass),
  addon(ServiceAccounts, autoscalerAccount),
  addon(Deployments, autoscaler(config)),
];

const standaloneAddons = (config: AddonConfig): Addon[] => [
  ...createLeasePermissions(ADDON_CONTROLLERS).map((object) => addon(TYPES[object.kind]!, object)),
  ...createStandaloneDaemonSets(config).map((object) => addon(DaemonSets, object)),
  addon(Services, METRICS_SERVICE),
  addon(APIServices, METRICS_API),
];

/**
 * Returns the addons of a cluster, like the ones that kubeadm's addon phase installs. Groups are
 * applied in order, and the objects of a group concurrently. The addons that cluster startup waits
 * for come first.
 */
const listAddons = (config: AddonConfig): Addon[][] =>
  config.spec.federation ? federationAddons() : clusterAddons(config);

/**
 * Returns the addons of a federation. A federation runs no pods, so it only needs its own kinds.
 */
const federationAddons = (): Addon[][] => [
  [
    addon(ClusterRoleBindings, ADMIN_BINDING),
    ...[...permissions(), ...federationPermissions()].map((object) =>
      addon(TYPES[object.kind]!, object),
    ),
    ...federationApi.map((definition) => addon(CustomResourceDefinitions, definition)),
  ],
  [addon(ClusterTaintPolicies, failoverPolicy)],
];

const clusterAddons = (config: AddonConfig): Addon[][] => [
  [
    addon(ClusterRoleBindings, ADMIN_BINDING),
    ...permissions({
      hasCloud: config.spec.cloud !== undefined,
    }).map((object) => addon(TYPES[object.kind]!, object)),
    ...["docker", "process", "containerd", "hollow"].map((handler) =>
      addon(RuntimeClasses, runtimeClass(handler)),
    ),
    addon(ConfigMaps, corefile()),
    ...(hasProxyConfig(config.spec) ? [addon(ConfigMaps, kubeProxyConfig(config.spec))] : []),
    addon(Services, dnsService(config.spec)),
    ...accountAddons(),
    ...(hasNetworkAddon(config.spec) ? podNetworkAccess(config.spec) : []),
  ],
  hasNetworkAddon(config.spec)
    ? [addon(DaemonSets, podNetwork(config, config.spec.multiHost ? [] : ["--cni-config=always"]))]
    : [],
  [addon(DaemonSets, kubeProxy(config)), addon(Deployments, dnsDeployment(config))],
  getDistribution(config.spec).capabilities.builtInAddons ? [] : standaloneAddons(config),
  [
    addon(StorageClasses, standardStorageClass(config)),
    ...kubeletAddons(config),
    ...(config.spec.cloud ? cloudAddons(config) : []),
    addon(ServiceAccounts, ingressServiceAccount),
    addon(IngressClasses, ingressClass),
    ...gatewayApi.map((definition) => addon(CustomResourceDefinitions, definition)),
  ],
  [
    addon(GatewayClasses, gatewayClass),
    addon(Services, ingressService),
    addon(Deployments, ingressDeployment(config)),
  ],
];

/**
 * Creates or updates the addons. Returns a message for each one that is skipped because a user
 * deleted or modified it.
 */
export async function applyAddons(
  client: ApiClient,
  clock: Clock,
  config: AddonConfig,
  info: { kubeconfig: string; config: string },
): Promise<string[]> {
  const kept = await applyGroups(client, clock, listAddons(config));

  const overwrite = (map: ConfigMap) =>
    putObject(client, clock, ConfigMaps as ResourceType<KubeObject>, map as KubeObject);
  // These ConfigMaps describe the cluster. They are always overwritten, so that they stay accurate.
  await Promise.all([
    overwrite(configMap("cluster-info", "kube-public", { kubeconfig: info.kubeconfig })),
    overwrite(kubeadmConfig(config.spec)),
    config.spec.registryPort
      ? overwrite(describeRegistry(config.spec.registryPort))
      : removeRegistryDescription(client),
    overwrite(configMap("flotilla-config", SYSTEM, { ClusterConfiguration: info.config })),
  ]);
  return kept;
}

/** Works like `applyAddons`, for kube-proxy's DaemonSet alone. */
export const applyKubeProxy = (
  client: ApiClient,
  clock: Clock,
  config: AddonConfig,
): Promise<string[]> => applyGroups(client, clock, [[addon(DaemonSets, kubeProxy(config))]]);

async function applyGroups(
  client: ApiClient,
  clock: Clock,
  groups: readonly Addon[][],
): Promise<string[]> {
  const record = await client
    .get(ConfigMaps, ADDON_RECORD, { namespace: SYSTEM })
    .catch(undefinedIfNotFound);
  const written: Record<string, string> = { ...record?.data };
  const kept: string[] = [];

  const write = async ([type, object]: Addon) => {
    const key = getRecordKey(object);
    const last = written[key] === undefined ? undefined : (readJson(written[key]) as KubeObject);
    const how = await put(client, clock, type, object, last);
    if (how) {
      kept.push(`${object.kind} ${object.metadata.name} was ${how} and is left unchanged`);
    } else {
      written[key] = JSON.stringify(object);
    }
  };
  for (const group of groups) await Promise.all(group.map(write));

  await putObject(client, clock, ...addon(ConfigMaps, configMap(ADDON_RECORD, SYSTEM, written)));
  return kept;
}

/**
 * Returns the key of an object in the record. Keys of a ConfigMap may contain neither "/" nor ":".
 */
const getRecordKey = ({ kind, metadata }: KubeObject): string =>
  `${kind}.${metadata.name}`.replaceAll(/[^-._a-zA-Z0-9]/g, "_");

/**
 * Creates or updates one addon. If a user has deleted or modified it, it is skipped, and the result
 * reports which.
 */
async function put(
  client: ApiClient,
  clock: Clock,
  type: ResourceType<KubeObject>,
  object: KubeObject,
  last: KubeObject | undefined,
): Promise<"deleted" | "changed" | undefined> {
  const { name, namespace } = object.metadata;
  const isDefinition = type.kind === CustomResourceDefinitions.kind;
  // A new cluster has no addons yet, so most can be created without a prior GET.
  if (!last && !isDefinition && (await create(client, clock, type, object))) return undefined;
  const live = await client.get(type, name!, { namespace }).catch(undefinedIfNotFound);
  // CRDs that users installed earlier may be newer than ours.
  if (isDefinition && live && !last) return undefined;
  const plan = planAddon(last, live, object);
  if (plan.kind === "user-modified") return plan.how;
  if (plan.kind === "create") {
    await (isDefinition
      ? applyForKubectl(client, type, object)
      : create(client, clock, type, object));
  }
  if (plan.kind === "patch") {
    await client.patch(
      type,
      name!,
      { type: "merge", body: plan.body },
      { namespace, fieldManager: "flotilla" },
    );
  }
  return undefined;
}

/**
 * Creates a CRD with kubectl as its field manager. Users install newer Gateway API releases with
 * `kubectl apply --server-side`, which would otherwise report conflicts.
 */
const applyForKubectl = (client: ApiClient, type: ResourceType<KubeObject>, object: KubeObject) =>
  client.patch(
    type,
    object.metadata.name!,
    { type: "apply", body: object },
    { fieldManager: "kubectl" },
  );

/**
 * Creates an object, or merge-patches it if it differs. Even a write without effect would need the
 * user's admission webhooks, whose pods don't run yet when a cluster restarts.
 */
export async function putObject(
  client: ApiClient,
  clock: Clock,
  type: ResourceType<KubeObject>,
  object: KubeObject,
): Promise<void> {
  const { name, namespace } = object.metadata;
  const live = await client.get(type, name!, { namespace }).catch(undefinedIfNotFound);
  if (live ? isApplied(live, object) : await create(client, clock, type, object)) return;

  await client.patch(
    type,
    name!,
    { type: "merge", body: object },
    { namespace, fieldManager: "flotilla" },
  );
}

const NAMESPACE_TIMEOUT_MS = 10_000;

/** Creates an object. Resolves to false if it exists already. */
async function create(
  client: ApiClient,
  clock: Clock,
  type: ResourceType<KubeObject>,
  object: KubeObject,
): Promise<boolean> {
  // A namespace such as kube-public is created shortly after the API server starts to respond.
  const options = { timeoutMs: NAMESPACE_TIMEOUT_MS, intervalMs: 100, isRetriable: isNotFound };
  try {
    await retry(clock, options, () => client.create(type, object, { fieldManager: "flotilla" }));
    return true;
  } catch (error) {
    if (isAlreadyExists(error)) return false;
    throw error;
  }
}

function undefinedIfNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
