// Upgrades upstream's components as `kubeadm upgrade apply` and `kubeadm upgrade node` do. Progress
// is part of the cluster's spec, so the same command resumes an interrupted upgrade.
import assert from "node:assert/strict";
import { isAbsolute } from "node:path";
import {
  type DaemonSet,
  DaemonSets,
  isConditionTrue,
  isNotFound,
  Nodes,
  Pods,
} from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import {
  type ClusterSpec,
  DISTRIBUTED_COMPONENTS,
  describeRelease,
  formatInstance,
  getDistribution,
  getMinor,
  hasSameMinors,
  listControlPlanes,
  NODE_INSTALL,
  type Release,
  requireAllowedUpgrade,
  type UpstreamSpec,
} from "@flotilla/cluster-spec";
import { installAddons } from "@flotilla/cluster-spec/addons/index.ts";
import {
  componentImage,
  isUpstreamImage,
  registerComponentImages,
} from "@flotilla/cluster-spec/manifests/index.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "../../cluster/index.ts";
import { checkFlags, installRelease } from "../../config/index.ts";
import type { Loss, Permit } from "../../gate/index.ts";
import { cordon, drain, requireDrainable } from "../../nodes/index.ts";
import type { Command } from "../context.ts";
import type { UpDeps } from "../up/create.ts";
import { rollOut } from "../up/rollout.ts";
import { requireUneditedManifests } from "../up/update.ts";
import { readyzOnNode, retryUnavailable, type Startup, waitThroughErrors } from "../up/wait.ts";

const STATIC_PODS = DISTRIBUTED_COMPONENTS.filter((name) => name !== "kube-proxy");
const POLL_INTERVAL_MS = 250;

interface StaticPod {
  component: string;
  node: string;
  address: string;
}

interface UpgradeOptions extends Startup {
  permit: Permit;
}

/**
 * Upgrades a cluster to another upstream release, one component at a time. The command's timeout
 * applies to each component. An interruption stops the upgrade before the next one.
 * @param source a version, or the absolute path of a directory
 * @throws UsageError, SpecError or DataLossError before anything has changed, or Error if it can be
 *   resumed
 */
export async function upgradeCluster(
  cluster: Cluster,
  deps: UpDeps,
  source: string,
  { steps, timeoutMs, gate, canceled: signal }: Command,
): Promise<void> {
  const upstream = requireUpgradable(cluster);
  const release = await installTarget(cluster, deps, upstream, { source, steps });
  if (upstream.release.restoreTool && !release.restoreTool) {
    steps.info(
      "These binaries lack etcdutl, which snapshots need. To add it later, repeat the command",
    );
  }

  // An upgrade that is resumed may have to repair the API first.
  if (upstream.release.hasNodePrograms && !upstream.upgrade) {
    for (const { name } of cluster.all()) {
      await requireDrainable(cluster.apiClient(), name, "upgraded");
    }
  }

  const permit = await gate.pass(listLosses(cluster.spec, upstream, release), { signal });
  const options = { steps, timeoutMs, signal, permit };

  // kube-proxy comes last, because it must not be newer than any API server.
  const upgraded = { sources: [...upstream.sources, source], release };
  try {
    await upgradeStaticPods(cluster, deps, release, options);
    cluster.change(withUpgraded(cluster.spec, release, ["kube-proxy"]));
    await upgradeAddons(cluster, deps, { ...cluster.spec, upstream: upgraded }, options);
    if (release.hasNodePrograms) {
      for (const { name } of cluster.all()) {
        await upgradeKubelet(cluster, deps, release, { ...options, node: name });
      }
    }
  } catch (error) {
    if (signal.aborted || !cluster.spec.upstream?.upgrade) throw error;
    throw new Error(
      `${errorMessage(error)}. The cluster is partly upgraded. To resume, repeat the command, if need be with another patch release`,
      { cause: error },
    );
  }

  cluster.change({ ...cluster.spec, upstream: upgraded });
  steps.info(`Upgraded to ${describeRelease(release)}`);
}

/** Returns what the remaining steps of an upgrade erase. Pure. */
function listLosses(
  { nodes }: ClusterSpec,
  { release: current, upgrade }: UpstreamSpec,
  release: Release,
): Loss[] {
  // Neither Kubernetes nor etcd can return to an earlier minor version.
  const losses: Loss[] = hasSameMinors(current, release) ? [] : [{ kind: "etcd-data" }];
  if (!release.hasNodePrograms) return losses;

  for (const { name } of nodes) {
    const kubelet = upgrade?.instances[formatInstance("kubelet", name)];
    if (kubelet?.directory !== release.directory) losses.push({ kind: "empty-dirs", node: name });
  }
  return losses;
}

/** Returns a spec in which these instances, such as "etcd@cp1", run the release. */
function withUpgraded(spec: ClusterSpec, release: Release, names: string[]): ClusterSpec {
  const upstream = spec.upstream ?? assert.fail("only upstream's components are upgraded");
  const instances = { ...upstream.upgrade?.instances };
  for (const name of names) instances[name] = release;
  return { ...spec, upstream: { ...upstream, upgrade: { release, instances } } };
}

async function upgradeStaticPods(
  cluster: Cluster,
  deps: UpDeps,
  release: Release,
  options: UpgradeOptions,
): Promise<void> {
  const { layout, spec } = cluster;
  await registerComponentImages(layout.images, NODE_INSTALL, withUpgraded(spec, release, []));

  const pods = listControlPlanes(cluster).flatMap(({ name, address }) =>
    STATIC_PODS.map((component) => ({ component, node: name, address })),
  );
  const lastEtcd = pods.findLast(({ component }) => component === "etcd");

  function replace(pod: StaticPod): Promise<void> {
    options.signal.throwIfAborted();

    // When its last member has a new minor version, etcd converts its data, and refuses the old
    // one.
    const { version = "" } = getDistribution(cluster.spec).findBinary("etcd", pod.node) ?? {};
    const isIrreversible = pod === lastEtcd && getMinor(version) !== getMinor(release.etcdVersion);
    if (isIrreversible) options.permit.require({ kind: "etcd-data" });

    const next = withUpgraded(cluster.spec, release, [formatInstance(pod.component, pod.node)]);
    const verify = () => waitForStaticPod(cluster, deps, { ...options, ...pod });
    return rollOut(cluster, next, { ...options, clock: deps.clock, verify, isIrreversible });
  }

  // Waiting doesn't help a pod that the release of an earlier attempt has left broken.
  for (const pod of pods) {
    const earlier = spec.upstream?.upgrade?.instances[formatInstance(pod.component, pod.node)];
    if (!earlier || earlier.directory === release.directory) continue;

    if (!(await isRunning(cluster, pod))) {
      await replace(pod);
    } else if (pod === lastEtcd && (await isOnlyUnserving(cluster, pod, pods))) {
      await replace(pod);
    }
  }

  for (const pod of pods) {
    await waitForControlPlane(cluster, deps, options);
    await replace(pod);
  }
}

/** Drains a node, restarts its kubelet from the release, and makes it schedulable again. */
async function upgradeKubelet(
  cluster: Cluster,
  { clock }: UpDeps,
  release: Release,
  { node, ...options }: UpgradeOptions & { node: string },
): Promise<void> {
  const { steps, signal, timeoutMs, permit } = options;
  signal.throwIfAborted();

  const client = cluster.apiClient();
  const getDeadlineMs = () => clock.monotonic() + timeoutMs;
  const checkVersion = async () => {
    const { status } = await client.get(Nodes, node);
    const isUpgraded = status?.nodeInfo?.kubeletVersion === `v${release.version}`;
    if (isUpgraded && isConditionTrue(status.conditions, "Ready")) return true;
    throw new Error(`${node} is not Ready with the new kubelet`);
  };
  const waitUntilReady = () =>
    waitThroughErrors(
      clock,
      getDeadlineMs(),
      POLL_INTERVAL_MS,
      checkVersion,
      cluster.watchFailures(),
    );

  // An earlier attempt may have failed while it waited for this node.
  const instance = formatInstance("kubelet", node);
  if (cluster.spec.upstream?.upgrade?.instances[instance]?.directory === release.directory) {
    return void (await waitUntilReady());
  }

  const wasCordoned = (await client.get(Nodes, node)).spec?.unschedulable === true;
  try {
    await steps.step("drain", `Draining ${node}`, () =>
      drain(client, clock, { node, deadlineMs: getDeadlineMs(), purpose: "upgraded", permit }),
    );
    await rollOut(cluster, withUpgraded(cluster.spec, release, [instance]), { ...options, clock });
    await waitUntilReady();
    await waitForControlPlane(cluster, { clock }, options);
  } finally {
    await retryUnavailable(clock, getDeadlineMs(), () =>
      cordon(client, node, { unschedulable: wasCordoned }),
    );
  }
}

const isRunning = async (cluster: Cluster, { component, node }: StaticPod): Promise<boolean> =>
  (await cluster.components()).some(
    (each) => each.component === component && each.node === node && each.state === "running",
  );

/**
 * Returns whether the API server on a pod's node is ready, which requires that node's etcd member.
 */
const isServing = ({ layout, ca }: Cluster, { address }: StaticPod): Promise<boolean> =>
  readyzOnNode(layout.forwardSocket, address, ca).then(
    () => true,
    () => false,
  );

/**
 * Returns whether an etcd member's API server is down, and the API servers of all other members are
 * up. If another is down too, this member may be healthy, and needed for the quorum.
 */
async function isOnlyUnserving(
  cluster: Cluster,
  member: StaticPod,
  pods: readonly StaticPod[],
): Promise<boolean> {
  const members = pods.filter(({ component }) => component === "etcd");
  const serving = await Promise.all(members.map((each) => isServing(cluster, each)));
  return members.every((each, i) => (each === member ? !serving[i] : serving[i]));
}

function requireUpgradable(cluster: Cluster): UpstreamSpec {
  const { upstream, blank } = cluster.spec;
  if (blank) {
    throw new UsageError("kubeadm has built this cluster; upgrade it with kubeadm on its nodes");
  }
  if (!upstream) {
    throw new UsageError("only a cluster that was created with --upstream can be upgraded");
  }

  const down = cluster.all().find(({ state }) => state !== "running");
  if (down) throw new UsageError(`all nodes must be running, but ${down.name} is ${down.state}`);

  requireUneditedManifests(
    cluster,
    STATIC_PODS,
    "it would not be upgraded. Delete the file, and run: flotilla start",
  );
  return upstream;
}

function installTarget(
  { layout, spec }: Cluster,
  deps: UpDeps,
  { release: current, upgrade }: UpstreamSpec,
  { source, steps }: Pick<Startup, "steps"> & { source: string },
): Promise<Release> {
  if (!isAbsolute(source)) requireAllowedUpgrade(current, { version: source });

  const check = async (release: Release) => {
    const target = describeRelease(release);
    // Another patch release may replace one that has failed.
    if (upgrade && !hasSameMinors(release, upgrade.release)) {
      throw new UsageError(`finish the upgrade to ${describeRelease(upgrade.release)} first`);
    }
    const addsRestoreTool = release.restoreTool && !current.restoreTool;
    if (!upgrade && target === describeRelease(current) && !addsRestoreTool) {
      throw new UsageError(`the cluster already runs ${target}`);
    }

    requireAllowedUpgrade(current, release);
    await checkFlags({ ...spec, upstream: { sources: [], release } }, deps.install, layout);
  };
  return installRelease(layout, deps, {
    source,
    steps,
    withNodePrograms: current.hasNodePrograms,
    check,
  });
}

/**
 * Waits until the control plane is up. No component may be restarted while another is down, or etcd
 * could lose its quorum.
 */
async function waitForControlPlane(
  cluster: Cluster,
  { clock }: Pick<UpDeps, "clock">,
  { timeoutMs, signal }: Startup,
): Promise<void> {
  const check = async () => {
    const down = (await cluster.components()).find(
      ({ component, state }) =>
        STATIC_PODS.some((name) => name === component) && state !== "running",
    );
    if (down) throw new Error(`${down.component} on ${down.node} is ${down.state}`);

    for (const { address } of listControlPlanes(cluster)) {
      await readyzOnNode(cluster.layout.forwardSocket, address, cluster.ca);
    }
    return true;
  };

  const deadlineMs = clock.monotonic() + timeoutMs;
  await waitThroughErrors(clock, deadlineMs, POLL_INTERVAL_MS, check, async () =>
    signal.throwIfAborted(),
  );
}

/** Waits until a component's mirror pod has the image of the cluster's spec, and is Ready. */
async function waitForStaticPod(
  cluster: Cluster,
  { clock }: UpDeps,
  { component, node, timeoutMs }: StaticPod & { timeoutMs: number },
): Promise<void> {
  const name = `${component}-${node}`;
  const image = componentImage(component, cluster.spec, node);
  const check = async () => {
    const { spec, status } = await cluster
      .apiClient()
      .get(Pods, name, { namespace: "kube-system" });
    if (spec?.containers[0]?.image === image && isConditionTrue(status?.conditions, "Ready")) {
      return true;
    }
    throw new Error(`${name} is not Ready`);
  };

  const deadlineMs = clock.monotonic() + timeoutMs;
  await waitThroughErrors(clock, deadlineMs, POLL_INTERVAL_MS, check, cluster.watchFailures());
}

async function upgradeAddons(
  cluster: Cluster,
  { clock }: UpDeps,
  spec: ClusterSpec,
  { steps, timeoutMs, signal }: Startup,
): Promise<void> {
  const client = cluster.apiClient();
  const deadlineMs = clock.monotonic() + timeoutMs;
  const apply = () => installAddons(client, clock, { spec, status: cluster.status }, cluster);
  for (const message of await retryUnavailable(clock, deadlineMs, apply)) steps.info(message);

  const findProxy = () =>
    client.get(DaemonSets, "kube-proxy", { namespace: "kube-system" }).catch((error) => {
      if (!isNotFound(error)) throw error;
      return undefined;
    });
  const getImage = (proxy?: DaemonSet) => proxy?.spec?.template.spec?.containers[0]?.image;

  // Addons that the user has changed or deleted are left alone.
  const image = componentImage("kube-proxy", spec);
  const actual = getImage(await retryUnavailable(clock, deadlineMs, findProxy));
  if (actual !== image) {
    if (!isUpstreamImage(actual)) return;
    throw new Error(
      `the DaemonSet kube-proxy was edited manually, so upgrade it with: kubectl -n kube-system set image daemonset/kube-proxy kube-proxy=${image}`,
    );
  }

  const checkRollout = async () => {
    const proxy = await findProxy();
    if (!proxy) return true;

    const { metadata, status } = proxy;
    const counts = [status?.updatedNumberScheduled, status?.numberAvailable];
    const isCurrent = status?.observedGeneration === metadata.generation;
    if (isCurrent && counts.every((count) => count === status?.desiredNumberScheduled)) return true;
    throw new Error("the DaemonSet kube-proxy has not been rolled out");
  };
  await steps.step("addons", "Rolling out kube-proxy", () =>
    waitThroughErrors(clock, deadlineMs, POLL_INTERVAL_MS, checkRollout, async () =>
      signal.throwIfAborted(),
    ),
  );
}
