import { Nodes, Pods } from "@flotilla/api";
import { createEventRecorder } from "@flotilla/client";
import type { KubeletConfig } from "./config.ts";
import { createKit } from "./create-kit.ts";
import { createNodeEvents } from "./events/node-events.ts";
import { EvictionManager } from "./eviction/manager.ts";
import { OwnNode } from "./node/own-node.ts";
import { RuntimeWatch } from "./node/runtime-watch.ts";
import { NodeShutdown } from "./node/shutdown.ts";
import { createNotices } from "./notices.ts";
import { isStaticPod } from "./pods/pod.ts";
import type { KubeletPorts } from "./ports.ts";
import { PodGate } from "./sources/gate.ts";
import { KnownPods, podsOf } from "./sources/known-pods.ts";
import { MirrorPods } from "./sources/mirror-pods.ts";
import { createPodLife } from "./sources/pod-life.ts";
import { PodSources } from "./sources/pod-sources.ts";
import { StatusWriter } from "./status/writer.ts";
import { PodWorkers } from "./worker/workers.ts";

export type KubeletParts = ReturnType<typeof createParts>;

/**
 * Creates the parts of a kubelet. Each gets only parts that exist already, so the order below is the only one that works. What
 * a part has to tell a later one goes through a notice.
 */
export function createParts(ports: KubeletPorts, config: KubeletConfig, shutdown: AbortSignal) {
  const known = createSources(ports, config, shutdown);
  const pods = createPodParts(ports, config, known, shutdown);
  return { ...known, ...pods };
}

/** What the kubelet knows: about its machine, its runtime, and the pods that should run here. */
function createSources(ports: KubeletPorts, config: KubeletConfig, shutdown: AbortSignal) {
  const { clock, random, log, runtime, host, api } = ports;
  const { nodeName } = config;
  const notices = createNotices();
  const node = new OwnNode(host, config);
  const { network } = host;
  const runtimeWatch = new RuntimeWatch({ clock, log, runtime });
  const known = new KnownPods(api?.informers.informer(Pods, { ...podsOf(nodeName), newest: config.newestPods }));
  const status = new StatusWriter({ clock, random, log, client: api?.client, apiPod: (pod) => known.apiPod(pod) }, shutdown);
  const recorder =
    ports.recorder ?? (api && createEventRecorder({ client: api.client, clock, log }, { component: "kubelet", host: nodeName }));
  const nodeEvents = createNodeEvents(recorder, nodeName);
  const podChanged = (uid: string) => notices.pod.send(uid);
  const plugins = api && recorder && host.createPlugins({ clock, log, client: api.client, recorder, podChanged });
  return { notices, node, network, runtimeWatch, known, status, recorder, nodeEvents, plugins };
}

/** What runs the pods, and what decides which of them may start and which must end. */
function createPodParts(ports: KubeletPorts, config: KubeletConfig, from: ReturnType<typeof createSources>, shutdown: AbortSignal) {
  const { clock, log, api, metrics } = ports;
  const { notices, node, network, known, status, nodeEvents } = from;
  const client = api?.client;
  const kit = createKit(ports, config, from);
  const { podCache, devices, events } = kit;
  const mirrors = client && new MirrorPods({ clock, log, client, known, node, notices }, shutdown);
  const forget = (uid: string) => metrics?.forget(uid);
  const life = createPodLife({ log, client, mirrors, known, podCache, devices, events, network, status, forget });
  const workers = new PodWorkers(kit, life, shutdown);
  const changed = () => notices.nodeStatus.send();
  const switchingOff = new NodeShutdown({ clock, log, workers, event: nodeEvents.tell, changed }, config.shutdownSteps);
  const eviction = new EvictionManager(
    { kit, stats: ports.host.stats, workers, changed, event: nodeEvents.warn },
    config.eviction,
    config.imageCollection,
  );
  const host = () => ({
    node: node.objectOrNew(),
    allocatable: node.allocatable(),
    pressures: eviction.pressures,
    allowedUnsafeSysctls: config.allowedUnsafeSysctls,
    appArmor: node.machine.appArmor,
    switchingOff: switchingOff.active,
  });
  const readNode = async (signal: AbortSignal) => client?.get(Nodes, config.nodeName, { signal });
  const gate = new PodGate({ clock, podCache, workers, network, events, host, readNode, newest: (pod) => known.apiPod(pod) });
  const sources = new PodSources({
    log,
    client,
    known,
    workers,
    admit: (pod) => gate.enter(pod),
    admitStatic: (pod) => gate.enterStatic(pod),
    shown: (uid, pod) => status.reconcile(uid, pod),
    mirrorChanged() {
      for (const worker of workers.all()) if (isStaticPod(worker.pod)) worker.wake();
      status.resync();
    },
  });
  notices.pod.subscribe((uid) => workers.wake(uid));
  notices.node.subscribe(() => workers.wakeAll());
  return { kit, workers, switchingOff, eviction, sources };
}
