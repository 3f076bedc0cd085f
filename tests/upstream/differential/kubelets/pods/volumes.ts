// Pods that print the contents of their volumes, or fail to mount them.
import {
  container,
  each,
  FOREVER,
  init,
  type Pods,
  pod,
  printing,
  variables,
  withMount,
} from "./build.ts";

/**
 * Prints the mode, owner and content of everything in /v, except the directory with a timestamp in
 * its name.
 */
const LIST = `for f in $(busybox find -L /v ! -path '*/..2*' | busybox sort); do
  busybox stat -L -c '%n %a %u:%g' $f; test -f $f && head -c 30 $f | grep -v -e ^eyJ -e ^-----; done; true`;
const TYPE = "grep ' /v ' /proc/mounts | busybox cut -d ' ' -f 3,4 | busybox cut -d , -f 1";

interface Case {
  volume: object;
  mount?: object;
  securityContext?: object;
  script?: string;
}

const configMap = { name: "present" };
const secret = { secretName: "present" };
const items = [
  { key: "k", path: "deep/er/k", mode: 0o400 },
  { key: "lines", path: "lines" },
];
const field = (path: string, fieldPath: string) => ({ path, fieldRef: { fieldPath } });
const downward = {
  items: [
    field("name", "metadata.name"),
    field("labels", "metadata.labels"),
    field("one", "metadata.labels['none']"),
  ],
};
const token = { projected: { sources: [{ serviceAccountToken: { path: "token" } }] } };
const memory = { medium: "Memory" };
const fsGroup = { fsGroup: 2000 };

const SEEN: Record<string, Case> = {
  empty: { volume: { emptyDir: {} } },
  "empty-of-a-group": { volume: { emptyDir: {} }, securityContext: fsGroup },
  "empty-read-only": { volume: { emptyDir: {} }, mount: { readOnly: true }, script: "touch /v/x" },
  "empty-read-only-throughout": {
    volume: { emptyDir: {} },
    mount: { readOnly: true, recursiveReadOnly: "IfPossible" },
    script: TYPE,
  },
  "empty-sub-path": { volume: { emptyDir: {} }, mount: { subPath: "a/b" } },
  "empty-sub-path-of-a-group": {
    volume: { emptyDir: {} },
    mount: { subPath: "a" },
    securityContext: fsGroup,
  },
  memory: { volume: { emptyDir: memory }, script: `${TYPE}; ${LIST}` },
  "memory-of-a-group": { volume: { emptyDir: memory }, securityContext: fsGroup },
  "memory-limited": {
    volume: { emptyDir: { ...memory, sizeLimit: "3Mi" } },
    script: "busybox stat -f -c '%b %S' /v",
  },
  "config-map": { volume: { configMap } },
  "config-map-items": { volume: { configMap: { ...configMap, items, defaultMode: 0o640 } } },
  "config-map-of-a-group": {
    volume: { configMap: { ...configMap, items } },
    securityContext: fsGroup,
  },
  "config-map-optional": { volume: { configMap: { name: "nothing", optional: true } } },
  "config-map-optional-key": {
    volume: { configMap: { ...configMap, optional: true, items: [{ key: "nothing", path: "x" }] } },
  },
  "config-map-one-file": { volume: { configMap }, mount: { subPath: "k" } },
  "config-map-written": { volume: { configMap }, script: "touch /v/x" },
  "config-map-links": {
    volume: { configMap: { ...configMap, items } },
    script: "busybox readlink /v/deep; busybox readlink /v/lines",
  },
  secret: { volume: { secret }, script: `${TYPE}; ${LIST}` },
  "secret-items": { volume: { secret: { ...secret, items, defaultMode: 0 } } },
  "secret-of-a-group": {
    volume: { secret: { ...secret, defaultMode: 0o400 } },
    securityContext: { ...fsGroup, runAsUser: 1000 },
  },
  "secret-optional": { volume: { secret: { secretName: "nothing", optional: true } } },
  downward: { volume: { downwardAPI: downward } },
  "downward-of-a-group": {
    volume: { downwardAPI: { ...downward, defaultMode: 0o400 } },
    securityContext: fsGroup,
  },
  "downward-resources": {
    volume: {
      downwardAPI: {
        items: [{ path: "x", resourceFieldRef: { containerName: "c", resource: "limits.cpu" } }],
      },
    },
  },
  projected: {
    volume: {
      projected: { sources: [{ configMap: { ...configMap, items } }, { downwardAPI: downward }] },
    },
  },
  "projected-twice": {
    volume: {
      projected: { sources: [{ configMap }, { secret: { name: "present" } }], defaultMode: 0o444 },
    },
  },
  "projected-nothing": { volume: { projected: {} } },
  token: { volume: token },
  "token-of-a-user": { volume: token, securityContext: { runAsUser: 1000 } },
  "token-of-a-group": { volume: token, securityContext: { ...fsGroup, runAsUser: 1000 } },
  "host-device": { volume: { hostPath: { path: "/dev/null", type: "CharDevice" } } },
};

const hostPath = (path: string, type: string) => ({ hostPath: { path, type } });
const MISSING: Record<string, object> = {
  secret: { secret: { secretName: "nothing" } },
  "config-map-key": { configMap: { ...configMap, items: [{ key: "nothing", path: "x" }] } },
  "projected-secret": { projected: { sources: [{ secret: { name: "nothing" } }] } },
  "projected-key": {
    projected: {
      sources: [{ configMap: { ...configMap, items: [{ key: "nothing", path: "x" }] } }],
    },
  },
  "projected-two": {
    projected: { sources: [{ secret: { name: "nothing" } }, { configMap: { name: "nothing" } }] },
  },
  file: hostPath("/etc", "File"),
  dir: hostPath("/etc/passwd", "DirectoryOrCreate"),
  socket: hostPath("/etc/passwd", "Socket"),
  "block-device": hostPath("/dev/null", "BlockDevice"),
  "dir-of-a-new-file": hostPath("/no/such/dir/x", "FileOrCreate"),
  driver: { csi: { driver: "nothing.example.com" } },
};

const shared = { volumes: [{ name: "v", emptyDir: {} }] };
const at = (mountPath: string, more: object = {}) => ({
  volumeMounts: [{ name: "v", mountPath, ...more }],
});
const after = (prepare: string, script: string, more: object) =>
  printing(script, { ...shared, initContainers: [init(prepare, at("/v"))] }, more);

export const VOLUMES: Pods = {
  ...each("volume", SEEN, ({ volume, mount, securityContext, script = LIST }) =>
    printing(script, { securityContext, volumes: [{ name: "v", ...volume }] }, at("/v", mount)),
  ),
  ...each("missing", MISSING, (volume) => withMount(volume)),
  "missing-but-unused": pod(FOREVER, {
    volumes: [{ name: "v", secret: { secretName: "nothing" } }],
  }),
  "missing-for-one-of-two": {
    containers: [container(FOREVER, at("/v")), container(FOREVER, { name: "other" })],
    volumes: [{ name: "v", secret: { secretName: "nothing" } }],
  },
  "sub-path-by-a-variable": after("mkdir /v/a; echo x > /v/a/f", LIST, {
    ...at("/v", { subPathExpr: "$(E0)" }),
    ...variables({ value: "a" }),
  }),
  "sub-path-that-leaves": pod(FOREVER, shared, {
    ...at("/v", { subPathExpr: "$(E0)" }),
    ...variables({ value: "../x" }),
  }),
  "sub-path-that-is-absolute": pod(FOREVER, shared, {
    ...at("/v", { subPathExpr: "$(E0)" }),
    ...variables({ value: "/x" }),
  }),
  "sub-path-by-a-link": after(
    "mkdir /v/a; echo x > /v/a/f; busybox ln -s a /v/l",
    LIST,
    at("/v", { subPath: "l" }),
  ),
  "sub-path-by-a-link-that-leaves": after(
    "busybox ln -s /etc /v/l",
    LIST,
    at("/v", { subPath: "l" }),
  ),
  "volume-at-a-relative-path": after("echo x > /v/f", LIST, at("v")),
  "volume-in-place-of-hosts": after(
    "echo mine > /v/f",
    "cat /etc/hosts",
    at("/etc/hosts", { subPath: "f" }),
  ),
  "account-files": printing(
    "cd /var/run/secrets/kubernetes.io/serviceaccount; busybox stat -L -c '%n %a' *; cat namespace",
  ),
  "account-files-unwanted": printing("ls /var/run/secrets", {
    automountServiceAccountToken: false,
  }),
  "own-files": printing("busybox stat -c '%n %a %u:%g' /etc/hosts /dev/termination-log"),
};
