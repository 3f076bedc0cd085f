import type { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import type { Image } from "../../support/mirror.ts";

const IMAGE = "docker.io/library/busybox:latest";

const MANIFEST = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: ${IMAGE}
          command: [sh, -c, "echo hello >/www/index.html; httpd -f -p 8080 -h /www"]
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: NODE_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
---
apiVersion: v1
kind: Service
metadata: {name: client}
spec: {selector: {app: client}, ports: [{port: 8080}]}
`;

export const getClientImages = (cluster: TestCluster): Record<string, Image> => ({
  [IMAGE]: { rootfs: busyboxRootfs(cluster.home) },
});

/** Deploys a pod from which the addons are called. It also serves "hello" at client.default:8080. */
export const deployClient = (cluster: TestCluster): Promise<string> => cluster.apply(MANIFEST);

export const runInClient = (cluster: TestCluster, script: string): Promise<string> =>
  cluster.fastKubectl("exec", "--namespace=default", "deploy/client", "--", "sh", "-ec", script);
