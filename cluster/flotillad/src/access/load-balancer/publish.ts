import { Nodes, Services } from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import { type ApiClient, createInformerFactory } from "@flotilla/client";
import { hostAddressOf, loadBalancerAddresses, type Network } from "@flotilla/cluster-spec";
import { RuleChannel } from "@flotilla/forwarding";
import { planLoadBalancers } from "./plan.ts";

interface Ports {
  clock: Clock;
  random: Random;
  log: Logger;
}

/**
 * Tells the relay, which has no access to the API, for which Services it is the load balancer. If this process ends, the relay goes on
 * with the last rules.
 */
export function publishLoadBalancers(
  { clock, random, log }: Ports,
  client: ApiClient,
  relaySocket: string,
  network: Network,
): { stop(): void } {
  const stopped = new AbortController();
  const informers = createInformerFactory({ client, clock, random, log });
  const services = informers.informer(Services, { fieldSelector: "spec.type=LoadBalancer" });
  const nodes = informers.informer(Nodes);
  const ours = new Set(loadBalancerAddresses(network));
  const relay = new RuleChannel({ clock, log }, relaySocket);

  const send = () => relay.send(planLoadBalancers(services.lister.list(), nodes.lister.list(), ours, hostAddressOf(network, "IPv4")));
  informers.start(stopped.signal);
  // The relay must not get any rules before all lists have arrived. Otherwise it would close ports that are in use.
  void informers.synced().then(() => {
    if (stopped.signal.aborted) return;
    services.subscribe({ add: send, update: send, delete: send });
    nodes.subscribe({ add: send, update: send, delete: send });
    send();
  });
  return {
    stop() {
      stopped.abort();
      relay.close();
    },
  };
}
