import type { KubeObject } from "../../types.ts";

const SUFFIX = ".static.k8s.io";

/**
 * Warns about a name that is reserved for the webhooks and policies which upstream's server can
 * read from files.
 */
export const reservedNameWarnings = <T extends KubeObject>({ metadata }: T): string[] =>
  metadata.name?.endsWith(SUFFIX)
    ? [
        `metadata.name: names ending with "${SUFFIX}" are reserved for static manifest-based configurations and cannot be managed via the API`,
      ]
    : [];
