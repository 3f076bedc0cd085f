import {
  type Check,
  containersWhere,
  hasUserNamespace,
  isWindows,
  listContainers,
  naming,
  plural,
  quoteNames,
  setters,
  sortUnique,
  unmaskedProc,
  VALID_SECCOMP,
} from "./check.ts";

/** Types of volumes that give a pod no direct access to its host or to storage in the network. */
const VOLUMES = new Set(
  "configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret".split(
    " ",
  ),
);

/**
 * Checks of the level "restricted" of the Pod Security Standards. They harden pods further than the
 * checks of the baseline level.
 */
export const RESTRICTED: Check[] = [
  {
    id: "allowPrivilegeEscalation",
    since: 8,
    find({ spec }, minor) {
      if (isWindows(spec, minor)) return undefined;
      const bad = containersWhere(spec, (context) => context?.allowPrivilegeEscalation !== false);
      return bad.length > 0
        ? {
            reason: "allowPrivilegeEscalation != false",
            detail: `${naming(bad)} must set securityContext.allowPrivilegeEscalation=false`,
          }
        : undefined;
    },
  },
  {
    id: "capabilities_restricted",
    since: 22,
    overrides: ["capabilities_baseline"],
    find({ spec }, minor) {
      if (isWindows(spec, minor)) return undefined;

      const disallowed = (add: string[] | undefined) =>
        (add ?? []).filter((capability) => capability !== "NET_BIND_SERVICE");
      const missingDropAll = containersWhere(
        spec,
        (context) => !(context?.capabilities?.drop ?? []).includes("ALL"),
      );
      const adding = containersWhere(
        spec,
        (context) => disallowed(context?.capabilities?.add).length > 0,
      );
      const added = sortUnique(
        adding.flatMap(({ securityContext }) => disallowed(securityContext?.capabilities?.add)),
      );

      const details = [
        ...(missingDropAll.length > 0
          ? [`${naming(missingDropAll)} must set securityContext.capabilities.drop=["ALL"]`]
          : []),
        ...(adding.length > 0
          ? [
              `${naming(adding)} must not include ${quoteNames(added)} in securityContext.capabilities.add`,
            ]
          : []),
      ];
      return details.length > 0
        ? { reason: "unrestricted capabilities", detail: details.join("; ") }
        : undefined;
    },
  },
  {
    id: "procMount_restricted",
    since: 35,
    overrides: ["procMount"],
    find: ({ spec }) => unmaskedProc(spec),
  },
  {
    id: "restrictedVolumes",
    since: 0,
    overrides: ["hostPathVolumes"],
    find({ spec }) {
      const bad = (spec.volumes ?? [])
        .map((volume) => ({
          name: volume.name,
          type: Object.keys(volume).find((field) => field !== "name") ?? "unknown",
        }))
        .filter(({ type }) => !VOLUMES.has(type));
      if (bad.length === 0) return undefined;
      const types = sortUnique(bad.map(({ type }) => type));
      const volumes = `${plural(bad.length, "volume")} ${quoteNames(bad.map(({ name }) => name))}`;
      return {
        reason: "restricted volume types",
        detail: `${volumes} ${plural(bad.length, "uses", "use")} ${plural(types.length, "restricted volume type")} ${quoteNames(types)}`,
      };
    },
  },
  {
    id: "runAsNonRoot",
    since: 0,
    find({ spec }, minor) {
      if (hasUserNamespace(spec, minor)) return undefined;
      const pod = spec.securityContext?.runAsNonRoot;
      const who = setters(
        pod === false,
        containersWhere(spec, (context) => context?.runAsNonRoot === false),
      );
      const reason = "runAsNonRoot != true";
      if (who) return { reason, detail: `${who} must not set securityContext.runAsNonRoot=false` };
      const unset =
        pod === true ? [] : containersWhere(spec, (context) => context?.runAsNonRoot === undefined);
      return unset.length > 0
        ? { reason, detail: `pod or ${naming(unset)} must set securityContext.runAsNonRoot=true` }
        : undefined;
    },
  },
  {
    id: "runAsUser",
    since: 23,
    find({ spec }, minor) {
      if (hasUserNamespace(spec, minor)) return undefined;
      const who = setters(
        spec.securityContext?.runAsUser === 0,
        containersWhere(spec, (context) => context?.runAsUser === 0),
      );
      return who ? { reason: "runAsUser=0", detail: `${who} must not set runAsUser=0` } : undefined;
    },
  },
  {
    id: "seccompProfile_restricted",
    since: 19,
    overrides: ["seccompProfile_baseline"],
    find({ spec }, minor) {
      if (isWindows(spec, minor)) return undefined;

      const reason = "seccompProfile";
      const bad = (profile: { type?: string } | undefined) =>
        profile !== undefined && !VALID_SECCOMP.has(profile.type ?? "");
      const pod = spec.securityContext?.seccompProfile;
      const containers = containersWhere(spec, (context) => bad(context?.seccompProfile));
      const who = setters(bad(pod), containers);
      if (who) {
        const values = sortUnique([
          ...(pod && bad(pod) ? [pod.type] : []),
          ...containers
            .map((c) => c.securityContext?.seccompProfile?.type)
            .filter((type) => type !== undefined && type !== null),
        ]);
        return {
          reason,
          detail: `${who} must not set securityContext.seccompProfile.type to ${quoteNames(values)}`,
        };
      }

      const unset = pod
        ? []
        : listContainers(spec).filter(({ securityContext }) => !securityContext?.seccompProfile);
      if (unset.length === 0) return undefined;
      return {
        reason,
        detail: `pod or ${naming(unset)} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`,
      };
    },
  },
];
