import { Namespaces, NetworkPolicies, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { createInformerFactory } from "@flotilla/client";
import {
  namespaceLabels,
  PolicyModel,
  parsePolicy,
  toPodInfo,
} from "@flotilla/kube-proxy/network-policy";
import { NAME_SERVER } from "../network/names.ts";
import type { SimProcess } from "../virtual/process.ts";

/**
 * A stand-in pod for the simulated DNS server, so that policies treat it like the DNS pod of a real
 * cluster.
 */
const DNS_POD = {
  namespace: "kube-system",
  labels: { "k8s-app": "kube-dns" },
  node: "",
  ips: [NAME_SERVER],
  ports: [{ name: "dns", protocol: "UDP" as const, port: 53 }],
};

/** Enforces the cluster's NetworkPolicies on connections between pods, as kube-proxy does. */
export class PolicyEnforcer {
  private model: (() => PolicyModel) | undefined;

  /**
   * Watches NetworkPolicies. The pod and namespace informers start only when the first policy
   * exists.
   */
  start({ clock, random, log }: SimProcess, client: ApiClient): void {
    const deps = { clock, random, log, client };
    const first = createInformerFactory(deps);
    const policies = first.informer(NetworkPolicies);

    const onPolicyAdded = () => {
      if (this.model) return changed();
      const factory = createInformerFactory(deps);
      const pods = factory.informer(Pods);
      const namespaces = factory.informer(Namespaces);

      this.model = () => {
        known ??= new PolicyModel({
          policies: policies.lister.list().map(parsePolicy),
          pods: [
            DNS_POD,
            ...pods.lister
              .list()
              .map((pod) => toPodInfo(pod))
              .filter((pod) => pod !== undefined),
          ],
          namespaces: namespaceLabels(namespaces.lister.list()),
        });
        return known;
      };
      for (const informer of [pods, namespaces]) {
        informer.subscribe({ add: changed, update: changed, delete: changed });
      }
      factory.start(new AbortController().signal);
    };

    let known: PolicyModel | undefined;
    const changed = () => {
      known = undefined;
    };

    policies.subscribe({ add: onPolicyAdded, update: changed, delete: changed });
    first.start(new AbortController().signal);
  }

  allows(client: string, server: string, port: number, protocol: "TCP" | "UDP" = "TCP"): boolean {
    const model = this.model?.();
    const connection = { client, server, protocol, port };
    return !model || (model.allows("egress", connection) && model.allows("ingress", connection));
  }
}
