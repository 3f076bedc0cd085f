import type { Service } from "@flotilla/api";
import { command } from "../command.ts";

/** Services with this label are shown. */
const CLUSTER_SERVICE_SELECTOR = "kubernetes.io/cluster-service=true";

export const clusterInfo = command({
  name: "cluster-info",
  summary: "Show the addresses of the control plane and of the cluster's own services",
  usage: "",
  flags: {},
  async run({ server, context, namespace, print }) {
    const path = `/api/v1/namespaces/${namespace}/services`;
    const { items = [] } = await server.request<{ items?: Service[] }>(path, {
      query: { labelSelector: CLUSTER_SERVICE_SELECTOR },
    });
    print(`Kubernetes control plane is running at ${context.server}\n`);
    for (const service of items) {
      print(
        `${service.metadata.labels?.["kubernetes.io/name"] || service.metadata.name} is running at ${formatServiceAddress(service, context.server)}\n`,
      );
    }
  },
});

function formatServiceAddress({ metadata, spec, status }: Service, server: string): string {
  const ports = spec?.ports ?? [];
  const [balancer] = status?.loadBalancer?.ingress ?? [];
  if (balancer) {
    return ports.map(({ port }) => `http://${balancer.ip || balancer.hostname}:${port} `).join("");
  }
  const [first] = ports;
  const isSecure = first?.name === "https" || first?.port === 443;
  const name = [
    ...(isSecure ? ["https"] : []),
    metadata.name,
    ...(first?.name || isSecure ? [first?.name ?? ""] : []),
  ].join(":");
  return `${server}/api/v1/namespaces/${metadata.namespace}/services/${name}/proxy`;
}
