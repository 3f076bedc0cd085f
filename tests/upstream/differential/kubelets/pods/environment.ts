// Pods that print their environment variables, arguments and hostnames.
import {
  each,
  environment,
  FOREVER,
  init,
  once,
  type Pods,
  pod,
  printing,
  variables,
} from "./build.ts";

const field = (fieldPath: string) => ({ valueFrom: { fieldRef: { fieldPath } } });
const resource = (name: string, divisor = "1") => ({
  valueFrom: { resourceFieldRef: { resource: name, divisor } },
});
const ref = { name: "present" };
const OWN_VARIABLES =
  "busybox tr '\\0' '\\n' < /proc/1/environ | grep -v -e ^KUBERNETES_ -e ^PATH= -e ^HOME= | busybox sort";
const resources = {
  requests: { cpu: "15m", memory: "33Mi" },
  limits: { cpu: "1250m", memory: "65M", "ephemeral-storage": "1Gi" },
};

const VARIABLES: Record<string, object> = {
  none: {},
  plain: variables({ value: "a b" }, { value: "" }, {}),
  twice: variables({ value: "first" }, { name: "E0", value: "second" }),
  references: variables(
    { value: "a" },
    { value: "$(E0)-$(E2)-$$(E0)-$$$(E0)-$(-$" },
    { value: "late" },
  ),
  "service-reference": variables({ value: "$(KUBERNETES_SERVICE_PORT)" }),
  "odd-names": variables({ name: "a.b-c", value: "1" }, { name: "1 x!", value: "2" }),
  "own-host-name": variables({ name: "HOSTNAME", value: "mine" }),
  metadata: variables(
    field("metadata.name"),
    field("metadata.namespace"),
    field("metadata.uid"),
    field("metadata.labels['none']"),
  ),
  spec: variables(field("spec.nodeName"), field("spec.serviceAccountName")),
  addresses: variables(
    field("status.podIP"),
    field("status.podIPs"),
    field("status.hostIP"),
    field("status.hostIPs"),
  ),
  cpu: {
    resources,
    ...variables(resource("limits.cpu"), resource("limits.cpu", "1m"), resource("requests.cpu")),
  },
  memory: {
    resources,
    ...variables(
      resource("limits.memory"),
      resource("limits.memory", "1Mi"),
      resource("requests.memory", "1k"),
    ),
  },
  storage: {
    resources,
    ...variables(
      resource("limits.ephemeral-storage", "1Mi"),
      resource("requests.ephemeral-storage", "1G"),
    ),
  },
  "no-requests": variables(
    resource("requests.cpu"),
    resource("requests.memory"),
    resource("limits.cpu"),
  ),
  keys: variables(
    { valueFrom: { configMapKeyRef: { ...ref, key: "lines" } } },
    { valueFrom: { secretKeyRef: { ...ref, key: "empty" } } },
  ),
  "optional-key": variables(
    { valueFrom: { secretKeyRef: { ...ref, key: "nothing", optional: true } } },
    { value: "$(E0)" },
  ),
  "config-map": { envFrom: [{ configMapRef: ref }] },
  prefix: {
    envFrom: [
      { secretRef: ref, prefix: "P_" },
      { configMapRef: { name: "nothing", optional: true } },
    ],
  },
  overridden: { envFrom: [{ configMapRef: ref }], ...variables({ name: "k", value: "$(k)$(k)" }) },
};

/**
 * Returns a pod whose init container writes these lines into the file from which its variable
 * comes.
 */
function fromFile(lines: string, key: object = {}) {
  const written = init(`printf "${lines}" > /v/env`, {
    volumeMounts: [{ name: "v", mountPath: "/v" }],
  });
  const fileKeyRef = { volumeName: "v", path: "env", key: "K", ...key };
  return printing(
    OWN_VARIABLES,
    { initContainers: [written], volumes: [{ name: "v", emptyDir: {} }] },
    variables({ valueFrom: { fileKeyRef } }),
  );
}

const dnsConfig = {
  nameservers: ["192.0.2.1"],
  searches: ["a.example"],
  options: [{ name: "ndots", value: "2" }, { name: "edns0" }],
};
const hostAliases = [{ ip: "192.0.2.7", hostnames: ["a.example", "b"] }];
const NAMES: Record<string, object> = {
  usual: {},
  own: { hostname: "mine" },
  subdomain: { hostname: "mine", subdomain: "sub" },
  full: { hostname: "mine", subdomain: "sub", setHostnameAsFQDN: true },
  overridden: { hostnameOverride: "other.example" },
  aliases: { hostAliases },
  "of-the-node": { hostNetwork: true },
  "aliases-on-the-node": { hostNetwork: true, hostAliases },
};
const RESOLVERS: Record<string, object> = {
  usual: {},
  default: { dnsPolicy: "Default" },
  none: { dnsPolicy: "None", dnsConfig },
  added: { dnsConfig },
  "too-many": { dnsConfig: { nameservers: ["192.0.2.1", "192.0.2.2", "192.0.2.3"] } },
  "of-the-node": { hostNetwork: true },
  "of-the-cluster": { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" },
};

export const ENVIRONMENT: Pods = {
  ...each("variables", VARIABLES, (more) => printing(OWN_VARIABLES, {}, more)),
  "variables-of-services": printing("env | grep ^KUBERNETES_ | busybox sort", {
    enableServiceLinks: false,
  }),
  "variables-of-the-pod": printing(
    OWN_VARIABLES,
    { resources: { limits: { cpu: "500m", memory: "70Mi" } } },
    variables(resource("limits.memory")),
  ),
  "variable-from-a-file": fromFile("# comment\\nK='a b'\\n"),
  "variable-not-in-the-file": fromFile("L='a'\\n"),
  "variable-optional-in-the-file": fromFile("L='a'\\n", { optional: true }),
  "variable-in-a-bad-file": fromFile("K=a\\n"),
  "variable-without-a-file": fromFile("K='a'\\n", { path: "nothing" }),
  "no-such-secret": environment({ valueFrom: { secretKeyRef: { name: "nothing", key: "k" } } }),
  "no-such-config-map-key": environment({
    valueFrom: { configMapKeyRef: { ...ref, key: "nothing" } },
  }),
  "no-such-config-map-at-all": pod(
    FOREVER,
    {},
    { envFrom: [{ configMapRef: { name: "nothing" } }] },
  ),

  arguments: printing(
    'echo "$0|$1|$2"',
    {},
    { args: ["$(E0)", "$$(E0)", "$(E1)"], ...variables({ value: "a" }) },
  ),
  "arguments-without-a-command": once("", { command: undefined, args: ["sh", "-c", "exit 5"] }),
  "command-of-the-image": once("", { command: undefined }),
  "working-dir": printing("pwd", {}, { workingDir: "/www" }),
  "new-working-dir": printing("pwd", {}, { workingDir: "/not/there" }),
  terminal: printing("test -t 0; echo $? $TERM", {}, { tty: true, stdin: true }),

  ...each("names", NAMES, (spec) => printing("hostname; cat /etc/hosts", spec)),
  "names-too-long": pod(FOREVER, {
    hostname: "h".repeat(50),
    subdomain: "sub",
    setHostnameAsFQDN: true,
  }),
  ...each("resolver", RESOLVERS, (spec) => printing("cat /etc/resolv.conf", spec)),
};
