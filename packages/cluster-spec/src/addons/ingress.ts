import {
  BUILTIN_GATEWAY_CONTROLLER,
  BUILTIN_INGRESS_CONTROLLER,
  type Deployment,
  type Service,
} from "@flotilla/api";
import { NOT_ON_HOLLOW_NODES } from "@flotilla/api/hollow.ts";
import { urlHost } from "@flotilla/base";
import { failoverArgs } from "../failover.ts";
import { isIPv6Only } from "../network.ts";
import { apiServiceAddress } from "../spec.ts";
import { addonMounts } from "./host-path-mounts.ts";
import { componentRuntime } from "./multi-host.ts";
import type { AddonConfig } from "./objects.ts";

const NAMESPACE = "kube-system";
const NAME = "ingress";
const LABELS = { "k8s-app": NAME };

/**
 * The default IngressClass. It isn't named "nginx", because ingress-nginx must be able to create
 * its own class of that name, and the controller of a class can't be changed. Our proxy serves the
 * class "nginx" as long as it doesn't exist.
 */
export const ingressClass = {
  apiVersion: "networking.k8s.io/v1",
  kind: "IngressClass",
  metadata: {
    name: "flotilla",
    annotations: { "ingressclass.kubernetes.io/is-default-class": "true" },
  },
  spec: { controller: BUILTIN_INGRESS_CONTROLLER },
};

export const gatewayClass = {
  apiVersion: "gateway.networking.k8s.io/v1",
  kind: "GatewayClass",
  metadata: { name: "flotilla" },
  spec: { controllerName: BUILTIN_GATEWAY_CONTROLLER },
};

export const ingressServiceAccount = {
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name: NAME, namespace: NAMESPACE },
};

/**
 * The entry point for external clients. The proxy's rate limits and CIDR lists need the client IP,
 * so only the node with the proxy's pod accepts connections, as with ingress-nginx.
 */
export const ingressService: Service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: NAME, namespace: NAMESPACE, labels: LABELS },
  spec: {
    type: "LoadBalancer",
    externalTrafficPolicy: "Local",
    selector: LABELS,
    ports: [
      { name: "http", port: 80, targetPort: "http" },
      { name: "https", port: 443, targetPort: "https" },
    ],
  },
};

/**
 * Returns the Deployment of the proxy. It has no replicas until the controller manager sees an
 * Ingress or a Gateway that needs it.
 */
export function ingressDeployment(config: AddonConfig): Deployment {
  const { volumes, volumeMounts } = addonMounts(config.spec, config.installDirs);

  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name: NAME,
      namespace: NAMESPACE,
      labels: LABELS,
      annotations: { "flotilla.dev/replicas-in-use": "1" },
    },
    spec: {
      replicas: 0,
      selector: { matchLabels: LABELS },
      template: {
        metadata: { labels: LABELS },
        spec: {
          serviceAccountName: NAME,
          priorityClassName: "system-cluster-critical",
          ...componentRuntime(config.spec),
          affinity: NOT_ON_HOLLOW_NODES,
          tolerations: [
            { key: "CriticalAddonsOnly", operator: "Exists" },
            { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
          ],
          volumes,
          containers: [
            {
              name: NAME,
              image: config.image(NAME),
              args: [
                `--apiserver-host=https://${urlHost(apiServiceAddress(config.spec))}`,
                `--publish-service=${NAMESPACE}/${NAME}`,
                ...(isIPv6Only(config.spec.network) ? ["--bind-address=::"] : []),
                ...failoverArgs(config.spec, "ingress"),
              ],
              volumeMounts,
              resources: { requests: { cpu: "100m", memory: "90Mi" } },
              ports: [
                { name: "http", containerPort: 80 },
                { name: "https", containerPort: 443 },
              ],
              // A short period, so that the pod becomes ready as early as possible.
              startupProbe: {
                httpGet: { path: "/healthz", port: 10254 },
                periodSeconds: 1,
                failureThreshold: 120,
              },
              readinessProbe: { httpGet: { path: "/healthz", port: 10254 }, periodSeconds: 5 },
              livenessProbe: {
                httpGet: { path: "/healthz", port: 10254 },
                initialDelaySeconds: 30,
                timeoutSeconds: 5,
                failureThreshold: 5,
              },
            },
          ],
        },
      },
    },
  } as Deployment;
}
