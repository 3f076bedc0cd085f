/** The Kubernetes version whose API Flotilla serves. kubectl compares it with its own version. */
export const KUBERNETES_MAJOR = "1";
export const KUBERNETES_MINOR = "36";
export const KUBERNETES_VERSION = `v${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}.1`;
export const FLOTILLA_VERSION = "0.1.0";
/** The version that `kubectl version` and a node's kubeletVersion show. */
export const GIT_VERSION = `${KUBERNETES_VERSION}+flotilla.${FLOTILLA_VERSION}`;

/** tools/build/components.ts replaces this constant. It is undefined if the program runs from its sources. */
declare const BUILT_FROM: { commit: string; clean: boolean; date: string } | undefined;

/** The commit from which this program was built, as 40 hexadecimal digits. They are all zero if it is unknown. */
export const BUILD: { commit: string; clean: boolean; date: string } =
  typeof BUILT_FROM === "undefined" ? { commit: "0".repeat(40), clean: true, date: "1970-01-01T00:00:00Z" } : BUILT_FROM;

/** Converts Node's name of a processor to Go's, which Kubernetes and images use: "x64" is called "amd64" there. */
export const goArchitecture = (arch: string): string => ({ x64: "amd64", ia32: "386" })[arch] ?? arch;
