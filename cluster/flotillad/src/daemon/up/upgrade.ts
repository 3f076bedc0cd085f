// Upgrades upstream's components as `kubeadm upgrade apply` and `kubeadm upgrade node` do. Progress
// is part of the cluster's spec, so the same command resumes an interrupted upgrade.
import { isAbsolute } from "node:path";
import { DaemonSets, isConditionTrue, isNotFound, Pods } from "@flotilla/api";
import {
  type ClusterSpec,
  DISTRIBUTED_COMPONENTS,
  describeRelease,
  formatInstance,
  hasSameMinors,
  listControlPlanes,
  type Release,
  requireAllowedUpgrade,
  type UpstreamSpec,
} from "@flotilla/cluster-spec";
import { installAddons } from "@flotilla/cluster-spec/addons/index.ts";
import { componentImage, registerComponentImages } from "@flotilla/cluster-spec/manifests/index.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "../../cluster/index.ts";
import { checkFlags, installRelease } from "../../config/index.ts";
import type { UpDeps } from "./create.ts";
import { rollOut } from "./rollout.ts";
import { requireUneditedManifests } from "./update.ts";
import { pollUntil, readyzOnNode, retryUnavailable, type Startup } from "./wait.ts";

const STATIC_PODS = DISTRIBUTED_COMPONENTS.filter((name) => name !== "kube-proxy");
const POLL_INTERVAL_MS = 250;

type UpgradeOptions = Startup & {
  /** A version, or the absolute path of a directory. */
  source: string;
};

/**
 * `timeoutMs` applies to each component. `signal` stops the upgrade before the next one.
 * @throws UsageError or SpecError before anything has changed, or Error if it can be resumed
 */
export async function upgradeCluster(
  cluster: Cluster,
  deps: UpDeps,
  options: UpgradeOptions,
): Promise<void> {
  const { source, steps, signal } = options;
  const upstream = requireUpgradable(cluster);
  const release = await installTarget(cluster, deps, upstream, options);

  const done = new Set(upstream.upgrade?.done);
  const getSpec = (): ClusterSpec => ({
    ...cluster.spec,
    upstream: { ...upstream, upgrade: { release, done: [...done] } },
  });
  await registerComponentImages(cluster.layout.images, deps.install, getSpec());

  for (const { name } of listControlPlanes(cluster.spec)) {
    for (const component of STATIC_PODS) {
      await waitForControlPlane(cluster, deps, options);
      signal.throwIfAborted();
      done.add(formatInstance(component, name));
      const verify = () => waitForStaticPod(cluster, deps, { ...options, component, node: name });
      await rollOut(cluster, getSpec(), { ...options, clock: deps.clock, verify });
    }
  }

  // kube-proxy must not be newer than any API server.
  done.add("kube-proxy");
  cluster.change(getSpec());
  const upgraded = { sources: [...upstream.sources, source], release };
  await upgradeAddons(cluster, deps, { ...cluster.spec, upstream: upgraded }, options);

  cluster.change({ ...cluster.spec, upstream: upgraded });
  steps.info(`Upgraded to ${describeRelease(release)}`);
}

function requireUpgradable(cluster: Cluster): UpstreamSpec {
  const { upstream } = cluster.spec;
  if (!upstream)
    throw new UsageError("only a cluster that was created with --upstream can be upgraded");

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
  { source, steps }: UpgradeOptions,
): Promise<Release> {
  if (!isAbsolute(source)) requireAllowedUpgrade(current, { version: source });

  const check = async (release: Release) => {
    const target = describeRelease(release);
    // Another patch release may replace one that has failed.
    if (upgrade && !hasSameMinors(release, upgrade.release))
      throw new UsageError(`finish the upgrade to ${describeRelease(upgrade.release)} first`);
    if (!upgrade && target === describeRelease(current))
      throw new UsageError(`the cluster already runs ${target}`);

    requireAllowedUpgrade(current, release);
    await checkFlags({ ...spec, upstream: { sources: [], release } }, deps.install, layout);
  };
  return installRelease(layout, deps, { source, steps, check });
}

/** No component may be restarted while another is down, or etcd could lose its quorum. */
async function waitForControlPlane(
  cluster: Cluster,
  { clock }: UpDeps,
  { timeoutMs, signal }: Startup,
): Promise<void> {
  const check = async () => {
    const down = (await cluster.components()).find(
      ({ component, state }) =>
        STATIC_PODS.some((name) => name === component) && state !== "running",
    );
    if (down) throw new Error(`${down.component} on ${down.node} is ${down.state}`);

    for (const { address } of listControlPlanes(cluster.spec))
      await readyzOnNode(cluster.layout.forwardSocket, address, cluster.ca);
    return true;
  };

  const deadlineMs = clock.monotonic() + timeoutMs;
  await pollUntil(clock, deadlineMs, POLL_INTERVAL_MS, check, async () => signal.throwIfAborted());
}

/** Waits until a component's mirror pod has the image of the cluster's spec, and is Ready. */
async function waitForStaticPod(
  cluster: Cluster,
  { clock }: UpDeps,
  { component, node, timeoutMs }: { component: string; node: string; timeoutMs: number },
): Promise<void> {
  const name = `${component}-${node}`;
  const image = componentImage(component, cluster.spec, node);
  const check = async () => {
    const { spec, status } = await cluster
      .apiClient()
      .get(Pods, name, { namespace: "kube-system" });
    if (spec?.containers[0]?.image === image && isConditionTrue(status?.conditions, "Ready"))
      return true;
    throw new Error(`${name} is not Ready`);
  };

  const deadlineMs = clock.monotonic() + timeoutMs;
  await pollUntil(clock, deadlineMs, POLL_INTERVAL_MS, check, cluster.watchFailures());
}

async function upgradeAddons(
  cluster: Cluster,
  { clock, install }: UpDeps,
  spec: ClusterSpec,
  { steps, timeoutMs, signal }: Startup,
): Promise<void> {
  const client = cluster.apiClient();
  const deadlineMs = clock.monotonic() + timeoutMs;
  const apply = () => installAddons(client, clock, spec, cluster.layout, install);
  for (const message of await retryUnavailable(clock, deadlineMs, apply)) steps.info(message);

  const checkRollout = async () => {
    const proxy = await client
      .get(DaemonSets, "kube-proxy", { namespace: "kube-system" })
      .catch((error) => {
        if (!isNotFound(error)) throw error;
      });
    // The user has changed or deleted it, which one of the messages says.
    if (
      !proxy ||
      proxy.spec?.template.spec?.containers[0]?.image !== componentImage("kube-proxy", spec)
    )
      return true;

    const { metadata, status } = proxy;
    const counts = [status?.updatedNumberScheduled, status?.numberAvailable];
    const isCurrent = status?.observedGeneration === metadata.generation;
    if (isCurrent && counts.every((count) => count === status?.desiredNumberScheduled)) return true;
    throw new Error("the DaemonSet kube-proxy has not been rolled out");
  };
  await steps.step("addons", "Rolling out kube-proxy", () =>
    pollUntil(clock, deadlineMs, POLL_INTERVAL_MS, checkRollout, async () =>
      signal.throwIfAborted(),
    ),
  );
}
