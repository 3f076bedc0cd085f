import { Nodes, Services } from "@flotilla/api";
import { REAL_NODES } from "@flotilla/api/hollow.ts";
import type { Clock, Logger, Random } from "@flotilla/base";
import { type ApiClient, createInformerFactory } from "@flotilla/client";
import { getHostAddress, loadBalancerAddresses, type Network } from "@flotilla/cluster-spec";
import { RuleChannel } from "@flotilla/forwarding";
import { planLoadBalancers } from "./plan.ts";

interface PublisherDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

/**
 * Sends the rules for LoadBalancer Services to the relay, which has no API access. If this process
 * exits, the relay keeps the last rules.
 */
export function publishLoadBalancers(
  { clock, random, log }: PublisherDeps,
  client: ApiClient,
  relaySocket: string,
  network: Network,
): { stop(): void } {
  const stopped = new AbortController();
  const informers = createInformerFactory({ client, clock, random, log });
  const services = informers.informer(Services, { fieldSelector: "spec.type=LoadBalancer" });
  const nodes = informers.informer(Nodes, { labelSelector: REAL_NODES });
  const pool = new Set(loadBalancerAddresses(network));
  const relay = new RuleChannel({ clock, log }, relaySocket);

  const send = () =>
    relay.send(
      planLoadBalancers(
        services.lister.list(),
        nodes.lister.list(),
        pool,
        getHostAddress(network, "IPv4"),
      ),
    );
  informers.start(stopped.signal);
  // Wait for the informers to sync: incomplete rules would make the relay close ports that are in
  // use.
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
