import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import type { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";

export const IMAGE = "web:1";
export const DNS_PORT = 30053;

export interface Application {
  preStopSeconds?: number;
  /** How long its pods stay on an unreachable node. Defaults to the API server's setting. */
  tolerationSeconds?: number;
}

/** Adds the application's image, a Service without endpoints, and a NodePort for DNS. */
export async function installApplication(cluster: TestCluster): Promise<void> {
  const rootfs = busyboxRootfs(cluster.home);
  await copyBinary(rootfs, process.execPath);
  copyFileSync(new URL("web-server.mjs", import.meta.url), join(rootfs, "server.mjs"));
  await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs]);

  await cluster.apply(`
apiVersion: v1
kind: Service
metadata: {name: empty}
spec: {selector: {app: none}, ports: [{port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: kube-system}
spec:
  type: NodePort
  selector: {k8s-app: kube-dns}
  ports: [{port: 53, nodePort: ${DNS_PORT}, protocol: UDP}]
`);
}

/**
 * Runs one replica on each worker, and resolves to their NodePort. Every run has new objects,
 * because components stop recording events about one that has had many, and because the conntrack
 * entries of failed connections would catch later ones.
 */
export async function deploy(cluster: TestCluster, application: Application): Promise<number> {
  const { preStopSeconds, tolerationSeconds } = application;
  const lifecycle = preStopSeconds ? { preStop: { sleep: { seconds: preStopSeconds } } } : {};
  const taint = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };
  const tolerations = tolerationSeconds
    ? [{ ...taint, operator: "Exists", tolerationSeconds }]
    : [];

  await cluster.apply(`
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: NodePort
  selector: {app: web}
  ports: [{name: http, port: 80}, {name: echo, port: 80, protocol: UDP}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations: ${JSON.stringify(tolerations)}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: web}}
      containers:
        - name: web
          image: ${IMAGE}
          command: [/bin/node, /server.mjs]
          lifecycle: ${JSON.stringify(lifecycle)}
          readinessProbe: {httpGet: {port: 8081}, initialDelaySeconds: 1, periodSeconds: 1}
`);
  await cluster.fastKubectl("rollout", "status", "deploy/web", "--timeout=3m");
  return (await cluster.json("get", "service/web")).spec.ports[0].nodePort;
}
