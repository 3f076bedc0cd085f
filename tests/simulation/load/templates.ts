import type { Deployment, Job, Pod, Service, StatefulSet } from "@flotilla/api";

export const NAMESPACE = "default";

const buildLabels = (name: string) => ({ app: name });
const metadata = (name: string) => ({ name, namespace: NAMESPACE, labels: buildLabels(name) });

function template(name: string, image: string, restartPolicy: string) {
  const containers = [{ name: "main", image, resources: { requests: { cpu: "100m" } } }];
  return {
    metadata: { labels: buildLabels(name) },
    spec: { containers, restartPolicy, terminationGracePeriodSeconds: 5 },
  };
}

export const deployment = (name: string, replicas: number): Deployment => ({
  metadata: metadata(name),
  spec: {
    replicas,
    selector: { matchLabels: buildLabels(name) },
    template: template(name, "app:v1", "Always"),
  },
});

export const statefulSet = (
  name: string,
  replicas: number,
  podManagementPolicy: string,
): StatefulSet => ({
  metadata: metadata(name),
  spec: {
    replicas,
    serviceName: name,
    podManagementPolicy,
    selector: { matchLabels: buildLabels(name) },
    template: template(name, "app:v1", "Always"),
  },
});

export const job = (name: string, completions: number, parallelism: number): Job => ({
  metadata: metadata(name),
  spec: {
    completions,
    parallelism,
    backoffLimit: 100,
    template: template(name, "app:v1", "Never"),
  },
});

export const pod = (name: string): Pod => ({
  metadata: metadata(name),
  spec: template(name, "app:v1", "Always").spec,
});

export const service = (name: string): Service => ({
  metadata: metadata(name),
  spec: { selector: buildLabels(name), ports: [{ port: 80 }] },
});
