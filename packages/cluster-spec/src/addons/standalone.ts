// What Flotilla's components have built in, as addons for a distribution that lacks it.
import type { APIService, Container, DaemonSet, Service } from "@flotilla/api";
import { loadBalancerRanges } from "../load-balancer-addresses.ts";
import { componentRuntime, PROXY_ACCOUNT } from "./multi-host.ts";
import { networkDaemon } from "./network-daemonset.ts";
import type { AddonConfig } from "./objects.ts";

const NAMESPACE = "kube-system";
const METRICS = "resource-metrics";
const METRICS_PORT = 10251;
const ON_CONTROL_PLANE = { nodeSelector: { "node-role.kubernetes.io/control-plane": "" } };

/** The name of a DaemonSet, and of the Lease of its leader. */
export const ADDON_CONTROLLERS = "addon-controllers";

const locateFile = (name: string): string => `/etc/kubernetes/${name}`;

const createDaemonSet = (config: AddonConfig, pod: object, container: Container): DaemonSet =>
  networkDaemon(
    container.name,
    { ...componentRuntime(config.spec), ...pod },
    { image: config.image(container.name), resources: { requests: { cpu: "25m" } }, ...container },
  );

export const createStandaloneDaemonSets = (config: AddonConfig): DaemonSet[] => [
  createDaemonSet(config, ON_CONTROL_PLANE, {
    name: ADDON_CONTROLLERS,
    args: [
      "--controllers=service,local-volume-provisioner,ingress-activation",
      `--kubeconfig=${locateFile("controller-manager.conf")}`,
      "--leader-elect=true",
      `--leader-elect-resource-name=${ADDON_CONTROLLERS}`,
      `--load-balancer-addresses=${loadBalancerRanges(config.spec.network)}`,
      "--secure-port=0",
      "--use-service-account-credentials=true",
    ],
  }),
  createDaemonSet(config, ON_CONTROL_PLANE, {
    name: METRICS,
    args: [
      `--kubeconfig=${locateFile("controller-manager.conf")}`,
      `--cert-dir=${locateFile("pki")}`,
      `--secure-port=${METRICS_PORT}`,
    ],
    readinessProbe: { tcpSocket: { port: METRICS_PORT }, periodSeconds: 5 },
  }),
  createDaemonSet(config, PROXY_ACCOUNT, {
    name: "network-policy",
    args: [`--kubeconfig=${locateFile("kube-proxy.conf")}`, "--hostname-override=$(NODE_NAME)"],
  }),
];

/**
 * The Service of the resource metrics API. Each API server asks the instance on its own node, so
 * another node's failure has no effect.
 */
export const METRICS_SERVICE: Service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: METRICS, namespace: NAMESPACE },
  spec: {
    selector: { "k8s-app": METRICS },
    internalTrafficPolicy: "Local",
    ports: [{ name: "https", port: 443, targetPort: METRICS_PORT }],
  },
};

/**
 * The APIService of the resource metrics API. As in metrics-server's manifests, the server's
 * certificate isn't verified.
 */
export const METRICS_API: APIService = {
  apiVersion: "apiregistration.k8s.io/v1",
  kind: "APIService",
  metadata: { name: "v1beta1.metrics.k8s.io" },
  spec: {
    group: "metrics.k8s.io",
    version: "v1beta1",
    service: { name: METRICS, namespace: NAMESPACE, port: 443 },
    insecureSkipTLSVerify: true,
    groupPriorityMinimum: 100,
    versionPriority: 100,
  },
};
