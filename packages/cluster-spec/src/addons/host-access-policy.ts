import { join } from "node:path";
import type { DaemonSet, Deployment } from "@flotilla/api";
import type { AddonContainer, HostAccessPolicy } from "@flotilla/cri/host-access.ts";
import { NODE_PATHS } from "../node-paths.ts";
import { withKernelProxy } from "../proxy-mode.ts";
import type { ClusterSpec } from "../spec.ts";
import { ingressDeployment } from "./ingress.ts";
import { createAddonConfig } from "./install.ts";
import { dnsDeployment, kubeProxy } from "./objects.ts";

/**
 * Returns the policy for a node of a cluster that denies host access. It allows the addons exactly
 * as `installAddons` creates them.
 */
export function createHostAccessPolicy(spec: ClusterSpec, node: string): HostAccessPolicy {
  const config = createAddonConfig(spec);
  const { kubelet, volumes } = NODE_PATHS;

  return {
    podsDir: join(kubelet, "pods"),
    volumesDir: volumes,
    addons: [
      ...describeContainers(kubeProxy(config), node),
      // An experiment may switch the proxy mode.
      ...describeContainers(kubeProxy({ ...config, spec: withKernelProxy(config.spec) }), node),
      ...describeContainers(dnsDeployment(config), node),
      ...describeContainers(ingressDeployment(config), node),
    ],
  };
}

/**
 * Returns an addon's containers as the kubelet passes them to the runtime. NODE_NAME is their only
 * variable from the downward API.
 */
function describeContainers({ spec }: DaemonSet | Deployment, node: string): AddonContainer[] {
  return (spec?.template?.spec?.containers ?? []).map(
    ({ image = "", args = [], env = [], securityContext }) => ({
      image,
      args: args.map((arg) =>
        arg.replaceAll(/\$\$|\$\(NODE_NAME\)/g, (match) => (match === "$$" ? "$" : node)),
      ),
      env: Object.fromEntries(env.map(({ name, value }) => [name, value ?? node])),
      privileged: securityContext?.privileged === true,
    }),
  );
}
