import {
  conditions,
  controllerName,
  group,
  hostname,
  integer,
  keyed,
  kind,
  list,
  map,
  name,
  namespace,
  object,
  oneOf,
  pending,
  port,
  rules,
  type Schema,
  sectionName,
  selector,
  text,
  withDefault,
} from "./schema.ts";

const parameters = object({ "group!": group, "kind!": kind, "name!": name });

export const gatewayClass: Record<string, Schema> = {
  "spec!": object(
    {
      "controllerName!": {
        ...rules(controllerName, ["self == oldSelf", "the controller of a class can't be changed"]),
        description:
          "The controller that serves the Gateways of this class, such as flotilla.dev/gateway.",
      },
      parametersRef: object({ "group!": group, "kind!": kind, "name!": name, namespace }),
      description: text(64),
    },
    { description: "The controller of this class, and its parameters." },
  ),
  status: object({
    conditions: pending("Accepted"),
    supportedFeatures: keyed("name", object({ "name!": { type: "string" } }), 64),
  }),
};

const secret = object({
  group: withDefault(group, ""),
  kind: withDefault(kind, "Secret"),
  "name!": name,
  namespace,
});
const routeKind = object({ group: withDefault(group, "gateway.networking.k8s.io"), "kind!": kind });

const listener = rules(
  object({
    "name!": { ...sectionName, description: "Name by which routes can choose this listener." },
    hostname: {
      ...hostname,
      description: "Host that the listener serves, such as *.example.com. Without it, all hosts.",
    },
    "port!": port,
    "protocol!": text(255, {
      minLength: 1,
      description: "HTTP or HTTPS. Other controllers may support more.",
    }),
    tls: object({
      mode: withDefault(oneOf(["Terminate", "Passthrough"]), "Terminate"),
      certificateRefs: list(secret, 64),
      options: map(text(4096), 16),
    }),
    allowedRoutes: withDefault(
      object({
        namespaces: withDefault(
          object({ from: withDefault(oneOf(["All", "Selector", "Same"]), "Same"), selector }),
          { from: "Same" },
        ),
        kinds: list(routeKind, 8),
      }),
      { namespaces: { from: "Same" } },
    ),
  }),
  [
    "!has(self.tls) || !(self.protocol in ['HTTP', 'TCP', 'UDP'])",
    "tls is not possible with the protocols HTTP, TCP and UDP",
  ],
  [
    "!has(self.hostname) || !(self.protocol in ['TCP', 'UDP'])",
    "hostname is not possible with the protocols TCP and UDP",
  ],
  [
    "self.protocol != 'HTTPS' || !has(self.tls) || !has(self.tls.mode) || self.tls.mode == 'Terminate'",
    "the protocol HTTPS needs the TLS mode Terminate",
  ],
);

const frontendTls = object({
  validation: object({
    "caCertificateRefs!": list(
      object({ "group!": group, "kind!": kind, "name!": name, namespace }),
      16,
      { minItems: 1 },
    ),
    mode: withDefault(oneOf(["AllowValidOnly", "AllowInsecureFallback"]), "AllowValidOnly"),
  }),
});

const address = (value: string) =>
  object({ type: withDefault(text(253, { minLength: 1 }), "IPAddress"), [value]: text(253) });

export const gateway: Record<string, Schema> = {
  "spec!": object(
    {
      "gatewayClassName!": {
        ...name,
        description: "The GatewayClass whose controller serves this Gateway.",
      },
      "listeners!": {
        ...keyed("name", listener, 64, { minItems: 1 }),
        description: "The ports and hostnames on which the Gateway accepts requests.",
      },
      addresses: list(address("value"), 16),
      infrastructure: object({
        labels: map(text(63), 8),
        annotations: map(text(4096), 16),
        parametersRef: parameters,
      }),
      allowedListeners: object({
        namespaces: withDefault(
          object({
            from: withDefault(oneOf(["All", "Selector", "Same", "None"]), "None"),
            selector,
          }),
          {
            from: "None",
          },
        ),
      }),
      tls: object({
        backend: object({ clientCertificateRef: secret }),
        frontend: object({
          "default!": frontendTls,
          perPort: keyed("port", object({ "port!": port, "tls!": frontendTls }), 64),
        }),
      }),
    },
    { description: "Where requests enter the cluster." },
  ),
  status: object({
    addresses: list(address("value!"), 16),
    conditions: pending("Accepted", "Programmed"),
    attachedListenerSets: integer(0),
    listeners: keyed(
      "name",
      object({
        "name!": sectionName,
        supportedKinds: list(routeKind, 8),
        "attachedRoutes!": integer(0),
        "conditions!": conditions,
      }),
      64,
    ),
  }),
};

export const referenceGrant: Record<string, Schema> = {
  "spec!": object(
    {
      "from!": list(object({ "group!": group, "kind!": kind, "namespace!": namespace }), 16, {
        minItems: 1,
      }),
      "to!": list(object({ "group!": group, "kind!": kind, name }), 16, { minItems: 1 }),
    },
    { description: "Lets objects of other namespaces (from) refer to objects of this one (to)." },
  ),
};
