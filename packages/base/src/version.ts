/** The Kubernetes version whose API Flotilla serves. kubectl compares it with its own version. */
export const KUBERNETES_MAJOR = "1";
export const KUBERNETES_MINOR = "36";
export const KUBERNETES_VERSION = `v${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}.1`;
export const FLOTILLA_VERSION = "0.1.0";
/** The version that `kubectl version` and a node's kubeletVersion show. */
export const GIT_VERSION = `${KUBERNETES_VERSION}+flotilla.${FLOTILLA_VERSION}`;

/** tools/build/components.ts replaces this constant. It is undefined when running from source. */
declare const BUILT_FROM: { commit: string; clean: boolean; date: string } | undefined;

/** The commit this binary was built from, as 40 hex digits (all zeros if unknown). */
export const BUILD: { commit: string; clean: boolean; date: string } =
  typeof BUILT_FROM === "undefined"
    ? { commit: "0".repeat(40), clean: true, date: "1970-01-01T00:00:00Z" }
    : BUILT_FROM;

/**
 * Converts Node's CPU architecture name to GOARCH, which Kubernetes and images use: "x64" becomes
 * "amd64".
 */
export const goArchitecture = (arch: string): string =>
  ({ x64: "amd64", ia32: "386" })[arch] ?? arch;
