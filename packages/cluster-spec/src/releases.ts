// Which of upstream's releases a cluster can run, and which it can upgrade to.
import { resolve } from "node:path";
import { KUBERNETES_VERSION } from "@flotilla/base";
import type { Release } from "./distribution.ts";
import { SpecError } from "./spec.ts";

const OLDEST_MINOR = 32;
const OLDEST_ETCD_MINOR = 4;
/** How many minor versions an API server may be ahead of a kubelet. */
const MAX_KUBELET_SKEW = 3;
/**
 * The oldest patch release of etcd 3.5 that can be upgraded to 3.6. Earlier ones may have stored a
 * promoted member as a learner, on which 3.6 fails to start.
 */
const OLDEST_ETCD_PATCH_BEFORE_3_6 = 20;
const REGISTRY = "registry.k8s.io";

type Versions = Pick<Release, "version" | "etcdVersion">;

export const getMinor = (version: string): number => Number(version.split(".")[1]);
const getPatch = (version: string): number => Number.parseInt(version.split(".")[2] ?? "", 10);

export const hasSameMinors = (a: Versions, b: Versions): boolean =>
  getMinor(a.version) === getMinor(b.version) &&
  getMinor(a.etcdVersion) === getMinor(b.etcdVersion);

/**
 * Normalizes the value of `--upstream` to a version such as "1.34.3", or an absolute path.
 * @param directory where a relative path starts
 */
export const resolveSource = (text: string, directory: string): string =>
  /^v?\d+(\.\d+)+(-[\w.]+)?$/.test(text) ? text.replace(/^v/, "") : resolve(directory, text);

/**
 * Validates a version of Kubernetes.
 * @throws SpecError unless Flotilla's nodes can run this version of Kubernetes
 */
export function requireSupportedVersion(version: string): void {
  if (!/^1\.\d+\.\d+/.test(version)) {
    throw new SpecError(`"${version}" is not a complete version of Kubernetes, such as 1.34.3`);
  }
  if (getMinor(version) < OLDEST_MINOR) {
    throw new SpecError(`Kubernetes ${version} is too old; use 1.${OLDEST_MINOR}.0 or later`);
  }

  const newest = getMinor(KUBERNETES_VERSION) + MAX_KUBELET_SKEW;
  if (getMinor(version) > newest) {
    throw new SpecError(
      `Kubernetes ${version} is too new for kubelets of ${KUBERNETES_VERSION}; use 1.${newest} or earlier`,
    );
  }
}

/**
 * Checks that a version of etcd is supported.
 * @throws SpecError
 */
export function requireSupportedEtcd(version: string): void {
  if (!version.startsWith("3.") || getMinor(version) < OLDEST_ETCD_MINOR) {
    throw new SpecError(`etcd ${version} is not supported; use 3.${OLDEST_ETCD_MINOR} or later`);
  }
}

/** Returns the official image of a component. etcd's is one that kubeadm pairs with the release. */
export function getOfficialImage(component: string, version: string): string {
  const etcdVersion = getMinor(version) < 34 ? "3.5.24" : "3.6.5";
  return formatOfficialImage(component, component === "etcd" ? etcdVersion : version);
}

/**
 * Returns the name of a component's official image.
 * @param version the component's own
 */
export const formatOfficialImage = (component: string, version: string): string =>
  `${REGISTRY}/${component}:${component === "etcd" ? `${version}-0` : `v${version}`}`;

/**
 * Applies the version skew policies of Kubernetes and etcd: no minor version may be skipped or
 * undone (https://kubernetes.io/releases/version-skew-policy/).
 * @throws SpecError
 */
export function requireAllowedUpgrade(from: Versions, to: Partial<Versions>): void {
  const changes = [
    ["Kubernetes", from.version, to.version],
    ["etcd", from.etcdVersion, to.etcdVersion],
  ] as const;

  for (const [name, before, after = before] of changes) {
    const step = getMinor(after) - getMinor(before);
    if (step < 0) throw new SpecError(`${name} can't be downgraded from ${before} to ${after}`);
    if (step > 1) {
      const next = `${before.split(".")[0]}.${getMinor(before) + 1}`;
      throw new SpecError(
        `${name} can't skip a minor version from ${before} to ${after}; upgrade to ${next} first`,
      );
    }
  }

  const isToEtcd36 = getMinor(from.etcdVersion) === 5 && to.etcdVersion?.startsWith("3.6.");
  if (isToEtcd36 && getPatch(from.etcdVersion) < OLDEST_ETCD_PATCH_BEFORE_3_6) {
    throw new SpecError(
      `etcd ${from.etcdVersion} can't be upgraded to ${to.etcdVersion}; upgrade to 3.5.${OLDEST_ETCD_PATCH_BEFORE_3_6} or later first`,
    );
  }
}
