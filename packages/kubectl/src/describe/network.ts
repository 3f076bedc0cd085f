import type {
  EndpointSlice,
  Endpoints,
  Ingress,
  IngressClass,
  NetworkPolicy,
  Service,
} from "@flotilla/api";
import { selectorText } from "../objects/selector-text.ts";
import { head } from "./config.ts";
import { describer, type Reader } from "./describer.ts";
import { type Description, formatPairs, orNone, orUnset } from "./description.ts";
import { names } from "./workloads.ts";

const MAX_ENDPOINTS = 3;

const fetchEndpointSlices = (
  read: Reader,
  namespace: string | undefined,
  service: string | undefined,
): Promise<EndpointSlice[]> =>
  read.list<EndpointSlice>(`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
    labelSelector: `kubernetes.io/service-name=${service}`,
  });

/** Lists a port's first ready endpoints, and the number of remaining ones. */
function endpointsText(slices: readonly EndpointSlice[], portName: string): string {
  if (slices.length === 0) return "<none>";
  const found = slices.flatMap(({ ports, endpoints }) => {
    const ready = (endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready !== false)
      .flatMap(({ addresses }) => addresses.slice(0, 1));
    if (!ports?.length) return ready;
    const requested = ports.filter(({ name = "" }) => name === portName);
    return requested.flatMap(({ port }) =>
      ready.map((address) =>
        address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`,
      ),
    );
  });
  const shown = found.slice(0, MAX_ENDPOINTS).join(",");
  return found.length > MAX_ENDPOINTS
    ? `${shown} + ${found.length - MAX_ENDPOINTS} more...`
    : shown;
}

export const service = describer<Service>({
  kind: "Service",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    head(out, object);
    out.line(0, "Selector:", orNone(formatPairs(spec?.selector).join(",")));
    out.line(0, "Type:", spec?.type);
    out.maybe(0, "IP Family Policy:", spec?.ipFamilyPolicy);
    out.line(0, "IP Families:", orNone(spec?.ipFamilies?.join(",")));
    out.line(0, "IP:", spec?.clusterIP);
    out.line(0, "IPs:", orNone(spec?.clusterIPs?.join(",")));
    out.maybe(0, "External IPs:", spec?.externalIPs?.join(","));
    out.maybe(0, "Desired LoadBalancer IP:", spec?.loadBalancerIP);
    out.maybe(0, "External Name:", spec?.externalName);

    const addresses = status?.loadBalancer?.ingress ?? [];
    out.maybe(
      0,
      "LoadBalancer Ingress:",
      addresses
        .map(({ ip, ipMode, hostname }) => (ip ? ip + (ipMode ? ` (${ipMode})` : "") : hostname))
        .join(", "),
    );

    const slices = await fetchEndpointSlices(read, metadata.namespace, metadata.name);
    for (const { name = "", port, protocol, targetPort, appProtocol, nodePort } of spec?.ports ??
      []) {
      out.line(0, "Port:", orUnset(name), `${port}/${protocol}`);
      out.line(0, "TargetPort:", `${targetPort}/${protocol}`);
      out.maybe(0, "AppProtocol:", appProtocol);
      if (nodePort) out.line(0, "NodePort:", orUnset(name), `${nodePort}/${protocol}`);
      out.line(0, "Endpoints:", endpointsText(slices, name));
    }

    out.line(0, "Session Affinity:", spec?.sessionAffinity);
    out.maybe(0, "External Traffic Policy:", spec?.externalTrafficPolicy);
    out.maybe(0, "Internal Traffic Policy:", spec?.internalTrafficPolicy);
    if (spec?.healthCheckNodePort) out.line(0, "HealthCheck NodePort:", spec.healthCheckNodePort);
    out.maybe(0, "LoadBalancer Source Ranges:", spec?.loadBalancerSourceRanges?.join(","));
    out.maybe(0, "Traffic Distribution:", spec?.trafficDistribution);
  },
});

export const endpoints = describer<Endpoints>({
  kind: "Endpoints",
  describe(object, out) {
    head(out, object);
    out.line(0, "Subsets:");
    for (const { addresses, notReadyAddresses, ports = [] } of object.subsets ?? []) {
      const listed = (list: typeof addresses) => orNone((list ?? []).map(({ ip }) => ip).join(","));
      out.line(1, "Addresses:", listed(addresses));
      out.line(1, "NotReadyAddresses:", listed(notReadyAddresses));
      if (ports.length > 0) {
        out.line(1, "Ports:");
        out.line(2, "Name", "Port", "Protocol");
        out.line(2, "----", "----", "--------");
        for (const { name, port, protocol } of ports) out.line(2, orUnset(name), port, protocol);
      }
      out.line(0, "");
    }
  },
});

export const endpointSlice = describer<EndpointSlice>({
  kind: "EndpointSlice.discovery.k8s.io",
  describe(object, out) {
    head(out, object);
    out.line(0, "AddressType:", object.addressType);
    if (!object.ports?.length) {
      out.line(0, "Ports: <unset>");
    } else {
      out.line(0, "Ports:");
      out.line(1, "Name", "Port", "Protocol");
      out.line(1, "----", "----", "--------");
      for (const { name, port, protocol } of object.ports) {
        out.line(1, orUnset(name), orUnset(port), protocol);
      }
    }
    if (!object.endpoints?.length) return out.line(0, "Endpoints: <none>");
    out.line(0, "Endpoints:");
    for (const { addresses, conditions, hostname, targetRef, nodeName, zone } of object.endpoints) {
      out.line(1, "- Addresses:", orNone(addresses.join(", ")));
      out.line(2, "Conditions:");
      out.line(3, "Ready:", orUnset(conditions?.ready));
      out.line(2, "Hostname:", orUnset(hostname));
      if (targetRef) out.line(2, "TargetRef:", `${targetRef.kind}/${targetRef.name}`);
      out.line(2, "NodeName:", orUnset(nodeName));
      out.line(2, "Zone:", orUnset(zone));
    }
  },
});

type Backend = NonNullable<NonNullable<Ingress["spec"]>["defaultBackend"]>;

async function backendText(
  read: Reader,
  namespace: string | undefined,
  { service: target, resource }: Backend,
): Promise<string> {
  if (!target) {
    return resource
      ? `APIGroup: ${orNone(resource.apiGroup)}, Kind: ${resource.kind}, Name: ${resource.name}`
      : "";
  }
  const { name = "", number } = target.port ?? {};
  const shown = `${target.name}:${number || name}`;
  const found = await read.get<Service>(`/api/v1/namespaces/${namespace}/services/${target.name}`);
  if (!found) return `${shown} (<error: services ${JSON.stringify(target.name)} not found>)`;
  const port = found.spec?.ports?.findLast((each) =>
    number ? each.port === number : each.name === name,
  );
  return `${shown} (${endpointsText(await fetchEndpointSlices(read, namespace, target.name), port?.name ?? "")})`;
}

export const ingress = describer<Ingress>({
  kind: "Ingress.networking.k8s.io",
  async describe({ metadata, spec, status }, out, read) {
    out.line(0, "Name:", metadata.name);
    out.labels("Labels", metadata.labels);
    out.line(0, "Namespace:", metadata.namespace);
    const addresses = (status?.loadBalancer?.ingress ?? []).map(
      ({ ip, hostname }) => ip || hostname || "",
    );
    out.line(0, "Address:", [...new Set(addresses)].sort().join(","));
    out.line(0, "Ingress Class:", orNone(spec?.ingressClassName));
    const fallback = spec?.defaultBackend
      ? await backendText(read, metadata.namespace, spec.defaultBackend)
      : "<default>";
    out.line(0, "Default backend:", fallback);

    if (spec?.tls?.length) {
      out.line(0, "TLS:");
      for (const { secretName, hosts = [] } of spec.tls) {
        out.line(
          1,
          secretName
            ? `${secretName} terminates ${hosts.join(",")}`
            : `SNI routes ${hosts.join(",")}`,
        );
      }
    }

    out.line(0, "Rules:");
    out.line(1, "Host", "Path", "Backends");
    out.line(1, "----", "----", "--------");
    const rules = (spec?.rules ?? [])
      .filter(({ http }) => http)
      .map(({ host, http }) => ({ host, http: http! }));
    for (const { host, http } of rules) {
      out.line(1, host || "*", "");
      for (const { path = "", backend } of http.paths) {
        out.line(2, "", `${path} `, await backendText(read, metadata.namespace, backend));
      }
    }
    if (rules.length === 0) out.line(1, "*", "*", fallback);

    out.annotations("Annotations", metadata.annotations);
  },
});

export const ingressClass = describer<IngressClass>({
  kind: "IngressClass.networking.k8s.io",
  describe({ metadata, spec }, out) {
    out.line(0, "Name:", metadata.name);
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Controller:", spec?.controller);
    if (!spec?.parameters) return;
    out.line(0, "Parameters:");
    out.maybe(1, "APIGroup:", spec.parameters.apiGroup);
    out.line(1, "Kind:", spec.parameters.kind);
    out.line(1, "Name:", spec.parameters.name);
  },
});

export const networkPolicy = describer<NetworkPolicy>({
  kind: "NetworkPolicy.networking.k8s.io",
  events: false,
  describe(object, out) {
    const { metadata, spec } = object;
    names(out, object);
    out.line(
      0,
      "Created on:",
      `${metadata.creationTimestamp?.replace("T", " ").replace("Z", "")} +0000 UTC`,
    );
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);

    out.line(0, "Spec:");
    const pods = selectorText(spec?.podSelector);
    out.line(
      1,
      `PodSelector:     ${pods === "<none>" ? "<none> (Allowing the specific traffic to all pods in this namespace)" : pods}`,
    );

    const types = spec?.policyTypes ?? [];
    if (types.includes("Ingress")) {
      out.line(1, "Allowing ingress traffic:");
      traffic(
        out,
        "ingress",
        "From",
        "source",
        (spec?.ingress ?? []).map(({ ports, from }) => ({ ports, peers: from })),
      );
    } else {
      out.line(1, "Not affecting ingress traffic");
    }
    if (types.includes("Egress")) {
      out.line(1, "Allowing egress traffic:");
      traffic(
        out,
        "egress",
        "To",
        "destination",
        (spec?.egress ?? []).map(({ ports, to }) => ({ ports, peers: to })),
      );
    } else {
      out.line(1, "Not affecting egress traffic");
    }
    out.line(1, `Policy Types: ${types.join(", ")}`);
  },
});

type Rule = NonNullable<NonNullable<NetworkPolicy["spec"]>["ingress"]>[number];

function traffic(
  out: Description,
  direction: string,
  title: string,
  end: string,
  rules: readonly { ports: Rule["ports"]; peers: Rule["from"] }[],
): void {
  if (rules.length === 0) {
    return out.line(2, `<none> (Selected pods are isolated for ${direction} connectivity)`);
  }
  for (const [at, { ports = [], peers = [] }] of rules.entries()) {
    if (at > 0) out.line(2, "----------");
    if (ports.length === 0) out.line(2, "To Port: <any> (traffic allowed to all ports)");
    for (const { port, endPort, protocol = "TCP" } of ports) {
      out.line(
        2,
        endPort === undefined
          ? `To Port: ${port}/${protocol}`
          : `To Port Range: ${port}-${endPort}/${protocol}`,
      );
    }
    if (peers.length === 0) out.line(2, `${title}: <any> (traffic not restricted by ${end})`);
    for (const { podSelector, namespaceSelector, ipBlock } of peers) {
      out.line(2, `${title}:`);
      if (namespaceSelector) out.line(3, `NamespaceSelector: ${selectorText(namespaceSelector)}`);
      if (podSelector) out.line(3, `PodSelector: ${selectorText(podSelector)}`);
      if (!ipBlock) continue;
      out.line(3, "IPBlock:");
      out.line(4, `CIDR: ${ipBlock.cidr}`);
      out.line(4, `Except: ${(ipBlock.except ?? []).join(", ")}`);
    }
  }
}
