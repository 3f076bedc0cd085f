import { Nodes, Pods } from "@flotilla/api";
import { createEventRecorder } from "@flotilla/client";
import type { KubeletConfig } from "./config.ts";
import { createWorkerDeps } from "./create-kit.ts";
import { createNodeEvents } from "./events/node-events.ts";
import { EvictionManager } from "./eviction/manager.ts";
import { LocalNode } from "./node/own-node.ts";
import { RuntimeWatch } from "./node/runtime-watch.ts";
import { NodeShutdownManager } from "./node/shutdown.ts";
import { createEmitters } from "./notices.ts";
import { isStaticPod } from "./pods/pod.ts";
import type { KubeletPorts } from "./ports.ts";
import { PodAdmitter } from "./sources/gate.ts";
import { PodManager, podsOf } from "./sources/known-pods.ts";
import { MirrorClient } from "./sources/mirror-pods.ts";
import { createPodCallbacks } from "./sources/pod-life.ts";
import { PodConfig } from "./sources/pod-sources.ts";
import { StatusManager } from "./status/writer.ts";
import { PodWorkers } from "./worker/workers.ts";

export type KubeletComponents = ReturnType<typeof createComponents>;

/** Creates the kubelet's components in dependency order. A component notifies one that is created later through an emitter. */
export function createComponents(ports: KubeletPorts, config: KubeletConfig, shutdown: AbortSignal) {
  const known = createSources(ports, config, shutdown);
  const pods = createPodComponents(ports, config, known, shutdown);
  return { ...known, ...pods };
}

/** The sources of state: the node, its runtime, and the desired pods. */
function createSources(ports: KubeletPorts, config: KubeletConfig, shutdown: AbortSignal) {
  const { clock, random, log, runtime, host, api } = ports;
  const { nodeName } = config;
  const notices = createEmitters();
  const node = new LocalNode(host, config);
  const { network } = host;
  const runtimeWatch = new RuntimeWatch({ clock, log, runtime });
  const known = new PodManager(api?.informers.informer(Pods, { ...podsOf(nodeName), newest: config.newestPods }));
  const status = new StatusManager({ clock, random, log, client: api?.client, apiPod: (pod) => known.apiPod(pod) }, shutdown);
  const recorder =
    ports.recorder ?? (api && createEventRecorder({ client: api.client, clock, log }, { component: "kubelet", host: nodeName }));
  const nodeEvents = createNodeEvents(recorder, nodeName);
  const podChanged = (uid: string) => notices.pod.send(uid);
  const plugins = api && recorder && host.createPlugins({ clock, log, client: api.client, recorder, podChanged });
  return { notices, node, network, runtimeWatch, known, status, recorder, nodeEvents, plugins };
}

/** The components that run, admit and evict pods. */
function createPodComponents(ports: KubeletPorts, config: KubeletConfig, from: ReturnType<typeof createSources>, shutdown: AbortSignal) {
  const { clock, log, api, metrics } = ports;
  const { notices, node, network, known, status, nodeEvents } = from;
  const client = api?.client;
  const kit = createWorkerDeps(ports, config, from);
  const { podCache, devices, events } = kit;
  const mirrors = client && new MirrorClient({ clock, log, client, known, node, notices }, shutdown);
  const forget = (uid: string) => metrics?.forget(uid);
  const life = createPodCallbacks({ log, client, mirrors, known, podCache, devices, events, network, status, forget });
  const workers = new PodWorkers(kit, life, shutdown);
  const changed = () => notices.nodeStatus.send();
  const switchingOff = new NodeShutdownManager({ clock, log, workers, event: nodeEvents.normal, changed }, config.shutdownSteps);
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
  const gate = new PodAdmitter({ clock, podCache, workers, network, events, host, readNode, newest: (pod) => known.apiPod(pod) });
  const sources = new PodConfig({
    log,
    client,
    known,
    workers,
    admit: (pod) => gate.admit(pod),
    admitStatic: (pod) => gate.admitStatic(pod),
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
