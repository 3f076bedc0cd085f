import { readFileSync } from "node:fs";
import { NetworkPolicies, Nodes } from "@flotilla/api";
import { createClient, createInformerFactory, loadKubeconfig } from "@flotilla/client";
import { type FlagSpecs, runMain } from "@flotilla/process";
import { BridgeRedirects } from "../bridge-redirects.ts";
import { createEnforcer } from "./index.ts";

const FLAGS = {
  kubeconfig: { type: "string", default: "", help: "path to the kubeconfig" },
  "hostname-override": { type: "string", default: "", help: "the name of this node" },
} satisfies FlagSpecs;

const SUMMARY = "Enforces NetworkPolicies on a node that runs upstream's kube-proxy.";
/** How often the node's bridges are checked. A node has no bridge before its first pod. */
const BRIDGE_CHECK_MS = 1000;

await runMain("network-policy", SUMMARY, FLAGS, async (flags, deps) => {
  const nodeName = flags["hostname-override"];
  const readFile = (path: string) => readFileSync(path, "utf8");
  const config = { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "network-policy" };
  const client = createClient({ ...deps, readFile }, config);
  const informers = createInformerFactory({ ...deps, client });

  const policies = informers.informer(NetworkPolicies);
  const enforcer = createEnforcer({ ...deps, client, policies }, nodeName);

  // Upstream's kube-proxy expects the pod network to pass bridged packets through netfilter.
  const nodes = informers.informer(Nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const redirects = new BridgeRedirects(deps.log);
  const bridgeChecks = deps.clock.setInterval(
    () => void redirects.sync(nodes.lister.get(nodeName)),
    BRIDGE_CHECK_MS,
  );

  const stopped = new AbortController();
  informers.start(stopped.signal);
  void enforcer.start();

  return {
    async stop() {
      bridgeChecks.cancel();
      enforcer.stop();
      stopped.abort();
      client.close();
    },
  };
});
