import type { Container } from "@flotilla/api";
import {
  type Check,
  containersWhere,
  hasUserNamespace,
  listContainers,
  naming,
  plural,
  quoteNames,
  setters,
  sortUnique,
  unmaskedProc,
  VALID_SECCOMP,
} from "./check.ts";

const APPARMOR_ANNOTATION = "container.apparmor.security.beta.kubernetes.io/";
const APPARMOR_TYPES = new Set(["RuntimeDefault", "Localhost"]);
const SECCOMP_POD = "seccomp.security.alpha.kubernetes.io/pod";
const SECCOMP_CONTAINER = "container.seccomp.security.alpha.kubernetes.io/";
const CAPABILITIES = new Set(
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  ),
);
const SELINUX_TYPES = ["", "container_t", "container_init_t", "container_kvm_t"];
/**
 * Sysctls that only affect their own pod, by the first minor version of Kubernetes that allows
 * them.
 */
const SYSCTLS: [number, string[]][] = [
  [
    0,
    [
      "kernel.shm_rmid_forced",
      "net.ipv4.ip_local_port_range",
      "net.ipv4.tcp_syncookies",
      "net.ipv4.ping_group_range",
      "net.ipv4.ip_unprivileged_port_start",
    ],
  ],
  [27, ["net.ipv4.ip_local_reserved_ports"]],
  [
    29,
    [
      "net.ipv4.tcp_keepalive_time",
      "net.ipv4.tcp_fin_timeout",
      "net.ipv4.tcp_keepalive_intvl",
      "net.ipv4.tcp_keepalive_probes",
    ],
  ],
  [32, ["net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"]],
];

/**
 * Checks of the level "baseline" of the Pod Security Standards. They keep a pod from affecting its
 * host or other pods.
 */
export const BASELINE: Check[] = [
  {
    id: "appArmorProfile",
    since: 0,
    find({ metadata, spec }) {
      const bad = (profile: { type?: string } | undefined) =>
        profile !== undefined && !APPARMOR_TYPES.has(profile.type ?? "");

      const podProfile = spec.securityContext?.appArmorProfile;
      const containers = containersWhere(spec, (context) => bad(context?.appArmorProfile));
      const annotations = Object.entries(metadata.annotations ?? {})
        .filter(
          ([key, value]) =>
            key.startsWith(APPARMOR_ANNOTATION) && value !== "" && value !== "runtime/default",
        )
        .filter(([, value]) => !value.startsWith("localhost/"))
        .map(([key, value]) => `${key}=${JSON.stringify(value)}`);

      const types = sortUnique([
        ...(podProfile && bad(podProfile) ? [podProfile.type] : []),
        ...containers
          .map(({ securityContext }) => securityContext?.appArmorProfile?.type)
          .filter((type) => type !== undefined && type !== null),
      ]);
      const values = [...types, ...sortUnique(annotations)];
      if (values.length === 0) return undefined;

      const who = [
        setters(bad(podProfile), containers),
        annotations.length > 0 ? plural(annotations.length, "annotation") : undefined,
      ];
      return {
        reason: plural(values.length, "forbidden AppArmor profile"),
        detail: `${who.filter((one) => one !== undefined).join(" and ")} must not set AppArmor profile type to ${quoteNames(values)}`,
      };
    },
  },
  {
    id: "capabilities_baseline",
    since: 0,
    find({ spec }) {
      const disallowed = (add: string[] | undefined) =>
        (add ?? []).filter((capability) => !CAPABILITIES.has(capability));
      const bad = containersWhere(
        spec,
        (context) => disallowed(context?.capabilities?.add).length > 0,
      );
      if (bad.length === 0) return undefined;
      const added = sortUnique(
        bad.flatMap(({ securityContext }) => disallowed(securityContext?.capabilities?.add)),
      );
      return {
        reason: "non-default capabilities",
        detail: `${naming(bad)} must not include ${quoteNames(added)} in securityContext.capabilities.add`,
      };
    },
  },
  {
    id: "hostNamespaces",
    since: 0,
    find({ spec }) {
      const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter(
        (field) => spec[field],
      );
      return shared.length > 0
        ? { reason: "host namespaces", detail: shared.map((field) => `${field}=true`).join(", ") }
        : undefined;
    },
  },
  {
    id: "hostPathVolumes",
    since: 0,
    find({ spec }) {
      const names = (spec.volumes ?? []).filter(({ hostPath }) => hostPath).map(({ name }) => name);
      return names.length > 0
        ? {
            reason: "hostPath volumes",
            detail: `${plural(names.length, "volume")} ${quoteNames(names)}`,
          }
        : undefined;
    },
  },
  {
    id: "hostPorts",
    since: 0,
    find({ spec }) {
      const bad = listContainers(spec).filter(({ ports }) =>
        ports?.some(({ hostPort }) => hostPort),
      );
      if (bad.length === 0) return undefined;
      const ports = sortUnique(
        bad.flatMap((container) =>
          (container.ports ?? [])
            .filter(({ hostPort }) => hostPort)
            .map(({ hostPort }) => String(hostPort)),
        ),
      );
      return {
        reason: "hostPort",
        detail: `${naming(bad)} ${plural(bad.length, "uses", "use")} ${plural(ports.length, "hostPort")} ${ports.join(", ")}`,
      };
    },
  },
  {
    id: "hostProbesAndHostLifecycle",
    since: 34,
    find({ spec }) {
      const bad = listContainers(spec).filter((container) => listProbeHosts(container).length > 0);
      if (bad.length === 0) return undefined;
      const names = sortUnique(bad.map(({ name }) => name));
      const hosts = sortUnique(bad.flatMap(listProbeHosts));
      const who = `${plural(names.length, "container")} ${quoteNames(names)} ${plural(names.length, "uses", "use")}`;
      return {
        reason: "probe or lifecycle host",
        detail: `${who} ${plural(hosts.length, "probe or lifecycle host")} ${quoteNames(hosts)}`,
      };
    },
  },
  {
    id: "privileged",
    since: 0,
    find({ spec }) {
      const bad = containersWhere(spec, (context) => context?.privileged === true);
      return bad.length > 0
        ? {
            reason: "privileged",
            detail: `${naming(bad)} must not set securityContext.privileged=true`,
          }
        : undefined;
    },
  },
  {
    id: "procMount",
    since: 0,
    find: ({ spec }, minor) => (hasUserNamespace(spec, minor) ? undefined : unmaskedProc(spec)),
  },
  {
    id: "seLinuxOptions",
    since: 0,
    find({ spec }, minor) {
      const types = minor >= 31 ? [...SELINUX_TYPES, "container_engine_t"] : SELINUX_TYPES;
      type Options = { type?: string; user?: string; role?: string } | undefined;
      const bad = (options: Options) =>
        options !== undefined &&
        (!types.includes(options.type ?? "") || !!options.user || !!options.role);

      const containers = containersWhere(spec, (context) => bad(context?.seLinuxOptions));
      const who = setters(bad(spec.securityContext?.seLinuxOptions), containers);
      if (!who) return undefined;

      const all: Options[] = [
        spec.securityContext?.seLinuxOptions,
        ...containers.map((c) => c.securityContext?.seLinuxOptions),
      ];
      const badTypes = sortUnique(
        all.map((options) => options?.type ?? "").filter((type) => !types.includes(type)),
      );
      const what = [
        ...(badTypes.length > 0
          ? [`${plural(badTypes.length, "type")} ${quoteNames(badTypes)}`]
          : []),
        ...(all.some((options) => options?.user) ? ["user may not be set"] : []),
        ...(all.some((options) => options?.role) ? ["role may not be set"] : []),
      ];

      return {
        reason: "seLinuxOptions",
        detail: `${who} set forbidden securityContext.seLinuxOptions: ${what.join("; ")}`,
      };
    },
  },
  {
    id: "seccompProfile_baseline",
    since: 0,
    find({ metadata, spec }, minor) {
      if (minor < 19) {
        return seccompAnnotations(
          metadata.annotations ?? {},
          listContainers(spec).map(({ name }) => name),
        );
      }
      const bad = (profile: { type?: string } | undefined) =>
        profile !== undefined && !VALID_SECCOMP.has(profile.type ?? "");
      const podProfile = spec.securityContext?.seccompProfile;
      const containers = containersWhere(spec, (context) => bad(context?.seccompProfile));
      const who = setters(bad(podProfile), containers);
      if (!who) return undefined;
      const values = sortUnique([
        ...(podProfile && bad(podProfile) ? [podProfile.type] : []),
        ...containers
          .map(({ securityContext }) => securityContext?.seccompProfile?.type)
          .filter((type) => type !== undefined && type !== null),
      ]);
      return {
        reason: "seccompProfile",
        detail: `${who} must not set securityContext.seccompProfile.type to ${quoteNames(values)}`,
      };
    },
  },
  {
    id: "sysctls",
    since: 0,
    find({ spec }, minor) {
      const allowed = new Set(
        SYSCTLS.filter(([since]) => minor >= since).flatMap(([, names]) => names),
      );
      const names = (spec.securityContext?.sysctls ?? [])
        .map(({ name }) => name)
        .filter((name) => !allowed.has(name));
      return names.length > 0
        ? { reason: "forbidden sysctls", detail: names.join(", ") }
        : undefined;
    },
  },
  {
    id: "windowsHostProcess",
    since: 0,
    find({ spec }) {
      const containers = containersWhere(
        spec,
        (context) => context?.windowsOptions?.hostProcess === true,
      );
      const who = setters(spec.securityContext?.windowsOptions?.hostProcess === true, containers);
      return who
        ? {
            reason: "hostProcess",
            detail: `${who} must not set securityContext.windowsOptions.hostProcess=true`,
          }
        : undefined;
    },
  },
];

/**
 * Returns the hosts that the kubelet would call for the container's probes and lifecycle hooks
 * instead of the pod itself.
 */
function listProbeHosts({
  livenessProbe,
  readinessProbe,
  startupProbe,
  lifecycle,
}: Container): string[] {
  const handlers = [
    livenessProbe,
    readinessProbe,
    startupProbe,
    lifecycle?.postStart,
    lifecycle?.preStop,
  ];
  return handlers
    .flatMap((handler) => [handler?.httpGet?.host, handler?.tcpSocket?.host])
    .filter((host) => !!host) as string[];
}

/** Checks the annotations that configured seccomp before version 1.19. */
function seccompAnnotations(annotations: Record<string, string>, containers: string[]) {
  const allowed = (value: string) =>
    value === "runtime/default" || value === "docker/default" || value.startsWith("localhost/");
  const bad = [SECCOMP_POD, ...containers.map((name) => SECCOMP_CONTAINER + name)]
    .filter((key) => annotations[key] !== undefined && !allowed(annotations[key]))
    .map((key) => `${key}=${JSON.stringify(annotations[key])}`);
  if (bad.length === 0) return undefined;
  return {
    reason: "seccompProfile",
    detail: `forbidden ${plural(bad.length, "annotation")} ${sortUnique(bad).join(", ")}`,
  };
}
