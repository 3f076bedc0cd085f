import { type ClientDeps, createClient } from "../create-client.ts";
import { loadKubeconfig } from "../kubeconfig.ts";
import { type AuthFilter, createAuthFilter } from "./auth-filter.ts";

/**
 * Upstream's flags for delegated authentication and authorization of a component's HTTP endpoints,
 * such as /metrics.
 */
export const DELEGATED_AUTH_FLAGS = {
  "authentication-kubeconfig": {
    type: "string",
    default: "",
    help: "kubeconfig for creating TokenReviews; if empty, all tokens are rejected",
  },
  "authorization-kubeconfig": {
    type: "string",
    default: "",
    help: "kubeconfig for creating SubjectAccessReviews; if empty, only the group system:masters may read /metrics",
  },
  "client-ca-file": {
    type: "string",
    default: "",
    help: "CA bundle for verifying client certificates",
  },
} as const;

type AuthFlags = Record<keyof typeof DELEGATED_AUTH_FLAGS, string>;

export interface DelegatedAuth {
  /** The CA bundle (PEM) for verifying client certificates. */
  clientCA: string | undefined;
  admit: AuthFilter;
  close(): void;
}

/**
 * Creates the auth filter for a component's HTTP endpoints from its flags. If both flags name the
 * same kubeconfig, they share one client.
 */
export function connectDelegatedAuth(
  deps: ClientDeps,
  flags: AuthFlags,
  userAgent: string,
): DelegatedAuth {
  const paths = [flags["authentication-kubeconfig"], flags["authorization-kubeconfig"]] as const;
  const clients = new Map(
    [...new Set(paths)]
      .filter((path) => path !== "")
      .map((path) => [
        path,
        createClient(deps, { ...loadKubeconfig(path, deps.readFile), userAgent }),
      ]),
  );
  return {
    clientCA: flags["client-ca-file"] === "" ? undefined : deps.readFile(flags["client-ca-file"]),
    admit: createAuthFilter(deps, {
      authentication: clients.get(paths[0]),
      authorization: clients.get(paths[1]),
    }),
    close() {
      for (const client of clients.values()) client.close();
    },
  };
}
