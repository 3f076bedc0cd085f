import {
  ClusterRoleBindings,
  ClusterRoles,
  ConfigMaps,
  ignoreNotFound,
  isAlreadyExists,
  isConditionTrue,
  type KubeObject,
  Namespaces,
  type ResourceType,
  Secrets,
  ServiceAccounts,
} from "@flotilla/api";
import { type Clock, waitFor } from "@flotilla/base";
import { type ApiClient, objectKey } from "@flotilla/client";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { type Cluster, Clusters, CREDENTIALS_NAMESPACE } from "@flotilla/federation-api";

/** Timeout for a member cluster to issue a token or to become ready. */
const TIMEOUT_MS = 60_000;
const POLLING = { timeoutMs: TIMEOUT_MS, intervalMs: 200 };

export interface JoinOptions {
  name: string;
  provider?: string;
  region?: string;
  zones?: string[];
}

/** Marks what `join` has created. Nothing else is reused or deleted. */
const OWNER = { label: "app.kubernetes.io/managed-by", value: "federation.flotilla.dev" };

const isOwned = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[OWNER.label] === OWNER.value;
const withOwner = <T extends KubeObject>(object: T): T => ({
  ...object,
  metadata: { ...object.metadata, labels: { [OWNER.label]: OWNER.value } },
});

const getAccountName = (name: string): string => `karmada-${name}`;
const getRoleName = (name: string): string => `karmada-controller-manager:${getAccountName(name)}`;

/**
 * Returns the objects that give the federation full access to a member cluster. The names match
 * Karmada's.
 */
function accessObjects(name: string): [ResourceType<KubeObject>, KubeObject][] {
  const account = getAccountName(name);
  const role = getRoleName(name);
  const namespace = CREDENTIALS_NAMESPACE;
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role };

  const all = [
    [ServiceAccounts, { metadata: { name: account, namespace } }],
    [
      ClusterRoles,
      {
        metadata: { name: role },
        rules: [
          { apiGroups: ["*"], resources: ["*"], verbs: ["*"] },
          { nonResourceURLs: ["*"], verbs: ["get"] },
        ],
      },
    ],
    [
      ClusterRoleBindings,
      {
        metadata: { name: role },
        roleRef,
        subjects: [{ kind: "ServiceAccount", name: account, namespace }],
      },
    ],
    [
      Secrets,
      {
        metadata: {
          name: account,
          namespace,
          annotations: { "kubernetes.io/service-account.name": account },
        },
        type: "kubernetes.io/service-account-token",
      },
    ],
  ];
  return all as [ResourceType<KubeObject>, KubeObject][];
}

async function create<T extends KubeObject>(
  api: ApiClient,
  type: ResourceType<T>,
  object: T,
): Promise<void> {
  await api.create(type, withOwner(object)).catch((error) => {
    if (!isAlreadyExists(error)) throw error;
  });
}

const find = <T extends KubeObject>(
  api: ApiClient,
  type: ResourceType<T>,
  { name, namespace }: KubeObject["metadata"],
) => api.get(type, name!, namespace ? { namespace } : {}).catch(ignoreNotFound);

/**
 * Checks that an object may be overwritten.
 * @throws UsageError if the object exists and `join` has not created it
 */
async function rejectForeign<T extends KubeObject>(
  api: ApiClient,
  type: ResourceType<T>,
  metadata: KubeObject["metadata"],
): Promise<void> {
  const existing = await find(api, type, metadata);
  if (!existing || isOwned(existing)) return;
  throw new UsageError(
    `${type.kind} ${objectKey(metadata)} already exists and was not created by Flotilla; delete it, or join under another name`,
  );
}

/** Deletes an object if `join` has created it. */
async function deleteOwned<T extends KubeObject>(
  api: ApiClient,
  type: ResourceType<T>,
  metadata: KubeObject["metadata"],
): Promise<void> {
  const existing = await find(api, type, metadata);
  if (!existing || !isOwned(existing)) return;
  const { name, namespace, uid } = existing.metadata;
  await api
    .delete(type, name, { ...(namespace ? { namespace } : {}), preconditions: { uid } })
    .catch(ignoreNotFound);
}

/**
 * Returns a cluster's externally reachable address. A kubeconfig often has only a loopback address.
 */
async function findExternalAddress(member: ApiClient, server: string): Promise<string> {
  if (!/^https?:\/\/(127\.|localhost[:/]|\[::1\])/.test(server)) return server;
  const info = await member
    .get(ConfigMaps, "cluster-info", { namespace: "kube-public" })
    .catch(ignoreNotFound);
  const shared = /server: (\S+)/.exec(info?.data?.["kubeconfig"] ?? "")?.[1];
  if (!shared) {
    throw new UsageError(
      `${server} only works on this host, and the cluster has no ConfigMap kube-public/cluster-info with another address`,
    );
  }
  return shared;
}

async function checkFederation(federation: ApiClient): Promise<Cluster[]> {
  const clusters = await federation.list(Clusters).catch(ignoreNotFound);
  if (clusters) return clusters.items;
  throw new UsageError(
    "this cluster is not a federation; create one with: flotilla up --name fleet --federation",
  );
}

/**
 * Adds a cluster to a federation.
 * @returns the reason if the cluster isn't ready yet
 * @throws UsageError
 */
export async function join(
  clock: Clock,
  federation: ApiClient,
  member: { api: ApiClient; server: string },
  { name, ...location }: JoinOptions,
): Promise<string | undefined> {
  const known = await checkFederation(federation);
  if (await member.api.list(Clusters).catch(ignoreNotFound)) {
    throw new UsageError(`"${name}" is a federation itself, and runs no pods`);
  }

  const id = (await member.api.get(Namespaces, "kube-system")).metadata.uid;
  const same = known.find(({ metadata, spec }) => spec.id === id || metadata.name === name);
  if (same) throw new UsageError(`the cluster has joined already, as "${same.metadata.name}"`);

  const apiEndpoint = await findExternalAddress(member.api, member.server);
  const secretRef = { namespace: CREDENTIALS_NAMESPACE, name };
  await rejectForeign(federation, Secrets, secretRef);
  for (const [type, { metadata }] of accessObjects(name)) {
    await rejectForeign(member.api, type, metadata);
  }

  await create(member.api, Namespaces, { metadata: { name: CREDENTIALS_NAMESPACE } });
  for (const [type, object] of accessObjects(name)) await create(member.api, type, object);
  const access = await waitFor(clock, POLLING, async () => {
    const secret = await member.api
      .get(Secrets, getAccountName(name), { namespace: CREDENTIALS_NAMESPACE })
      .catch(ignoreNotFound);
    return secret?.data?.["token"] ? secret.data : undefined;
  });
  if (!access) {
    throw new Error(
      `the cluster created no token for ${CREDENTIALS_NAMESPACE}/${getAccountName(name)}; is its controller manager running?`,
    );
  }

  await create(federation, Namespaces, { metadata: { name: CREDENTIALS_NAMESPACE } });
  const data = { token: access["token"]!, caBundle: access["ca.crt"] ?? "" };
  // An earlier cluster of this name may have left it.
  await deleteOwned(federation, Secrets, secretRef);
  await federation.create(Secrets, withOwner({ metadata: secretRef, data }));
  await federation.create(Clusters, {
    metadata: { name },
    spec: { id, syncMode: "Push", apiEndpoint, secretRef, ...location },
  });

  let last = "the federation has not reconciled it yet";
  const ready = await waitFor(clock, POLLING, async () => {
    const { status } = await federation.get(Clusters, name);
    last = status?.conditions?.find(({ type }) => type === "Ready")?.message ?? last;
    return isConditionTrue(status?.conditions, "Ready") || undefined;
  });
  return ready ? undefined : last;
}

/**
 * Removes a cluster from a federation, which deletes the objects that it created there.
 * @returns false on timeout
 */
export async function unjoin(clock: Clock, federation: ApiClient, name: string): Promise<boolean> {
  const known = await checkFederation(federation);
  if (!known.some(({ metadata }) => metadata.name === name)) {
    const names = known.map(({ metadata }) => metadata.name).join(", ") || "none";
    throw new UsageError(`no cluster "${name}" has joined; there are: ${names}`);
  }
  await federation.delete(Clusters, name);
  const isRemoved = await waitFor(clock, POLLING, async () =>
    (await federation.get(Clusters, name).catch(ignoreNotFound)) ? undefined : true,
  );
  if (isRemoved) await deleteOwned(federation, Secrets, { name, namespace: CREDENTIALS_NAMESPACE });
  return isRemoved === true;
}

/** Removes the account of the federation from a cluster that has left it. */
export async function removeAccess(member: ApiClient, name: string): Promise<void> {
  for (const [type, { metadata }] of accessObjects(name).reverse()) {
    await deleteOwned(member, type, metadata);
  }
  // Another federation may keep its account in the same namespace.
  const accounts = await member.list(ServiceAccounts, { namespace: CREDENTIALS_NAMESPACE });
  const secrets = await member.list(Secrets, { namespace: CREDENTIALS_NAMESPACE });
  const isInUse =
    secrets.items.length > 0 || accounts.items.some(({ metadata }) => metadata.name !== "default");
  if (!isInUse) await deleteOwned(member, Namespaces, { name: CREDENTIALS_NAMESPACE });
}
