import { FlagError } from "@flotilla/process";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { type Authorizer, alwaysAllow, alwaysDeny, unionAuthorizer } from "./authorizer.ts";
import { NodeAuthorizer } from "./node.ts";
import { RbacAuthorizer } from "./rbac.ts";

const MODES = new Map<string, (store: EtcdStore) => Authorizer>(
  Object.entries({
    AlwaysAllow: () => alwaysAllow,
    AlwaysDeny: () => alwaysDeny,
    Node: (store) => new NodeAuthorizer(store),
    RBAC: (store) => new RbacAuthorizer(store),
  }),
);
/**
 * These paths need no authorization, so that probes work before roles are loaded. Their subpaths
 * do.
 */
const HEALTH_PATHS = new Set(["/healthz", "/livez", "/readyz"]);

/** Returns what is wrong with the value of --authorization-mode, or undefined. */
export function modesProblem(modes: readonly string[]): string | undefined {
  const unknown = modes.find((mode) => !MODES.has(mode));
  if (unknown !== undefined) {
    return `authorization-mode ${JSON.stringify(unknown)} is not a valid mode`;
  }
  const twice = modes.find((mode, index) => modes.indexOf(mode) < index);
  return twice === undefined
    ? undefined
    : `authorization-mode ${JSON.stringify(twice)} has mode specified more than once`;
}

/**
 * Creates the authorizer for the modes of --authorization-mode.
 * @throws FlagError for a mode that does not exist.
 */
export function createAuthorizer(store: EtcdStore, modes: readonly string[]): Authorizer {
  if (modes.length === 0) throw new FlagError("at least one authorization-mode must be passed");
  const problem = modesProblem(modes);
  if (problem) throw new FlagError(problem);
  const chosen = modes.map((mode) => MODES.get(mode)?.(store)).filter((mode) => mode !== undefined);
  const union = unionAuthorizer(chosen);
  return {
    ...union,
    authorize: (a) =>
      !a.isResource && a.verb === "get" && HEALTH_PATHS.has(a.path)
        ? { allowed: true, reason: "" }
        : union.authorize(a),
  };
}
