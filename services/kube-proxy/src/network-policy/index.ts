import { Namespaces, type NetworkPolicy, Nodes, Pods } from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import {
  type ApiClient,
  createEventRecorder,
  createInformerFactory,
  type Informer,
} from "@flotilla/client";
import { runNft } from "@flotilla/forwarding/kernel.ts";
import { redirectBridges } from "../bridge-redirects.ts";
import { nodeFamilies } from "../node-addresses.ts";
import { listPodBridges } from "../pod-bridges.ts";
import { Enforcer } from "./enforcer.ts";

interface CreateEnforcerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  policies: Informer<NetworkPolicy>;
}

/** Creates this node's NetworkPolicy enforcer, which requires the nft binary. */
export function createEnforcer(deps: CreateEnforcerDeps, node: string): Enforcer {
  const events = createEventRecorder(deps, { component: "kube-proxy", host: node });
  const startInformers = (signal: AbortSignal) => {
    const factory = createInformerFactory({ ...deps, dropManagedFields: true });
    factory.start(signal);
    return {
      pods: factory.informer(Pods),
      namespaces: factory.informer(Namespaces),
      nodes: factory.informer(Nodes),
    };
  };
  return new Enforcer(
    {
      ...deps,
      events,
      startInformers,
      nft: runNft,
      bridges: listPodBridges,
      redirectBridges,
      families: nodeFamilies,
    },
    node,
  );
}
