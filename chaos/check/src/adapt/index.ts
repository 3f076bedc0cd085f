// The adaptation makes production's manifests run in a temporary cluster. It is pure, and records
// every difference from the manifests, with what that means for the verdict.
import type { KubeObject } from "@flotilla/api";
import type { IssueEnv } from "@flotilla/pki";
import type { CheckConfig } from "../input/config.ts";
import type { Manifest } from "../input/manifests.ts";
import { provideClasses } from "./classes.ts";
import { skipCustomResources } from "./custom-resources.ts";
import { Draft, type Substitution } from "./draft.ts";
import { linkConvertedWorkloads } from "./foreign-workloads.ts";
import { selectHooks } from "./hooks.ts";
import { adaptImages } from "./images.ts";
import { planNodes } from "./nodes.ts";
import { normalize } from "./normalize.ts";
import { limitReplicas, startScaledDown } from "./replicas.ts";
import { adaptRoutes } from "./routes.ts";
import { provideAccounts, provideValues } from "./secrets.ts";
import { addStandIns } from "./stand-ins.ts";
import { adaptStorage } from "./storage.ts";

/** The steps after `normalize`, in order. */
const STEPS: readonly ((draft: Draft) => void)[] = [
  selectHooks,

  // These give custom resources their effect, and the last one skips the rest.
  linkConvertedWorkloads,
  startScaledDown,
  provideValues,
  adaptRoutes,
  skipCustomResources,

  provideAccounts,
  provideClasses,
  adaptImages,
  adaptStorage,
  limitReplicas,
  planNodes,
  addStandIns,
];

export type Adaptation = Pick<
  Draft,
  | "objects"
  | "prerequisites"
  | "cluster"
  | "missing"
  | "substitutions"
  | "upgradeHooks"
  | "skippedWorkloads"
>;

export interface AdaptationInput {
  manifests: readonly Manifest[];
  /** The cluster-scoped objects that were read from the user's cluster. */
  prerequisites: readonly KubeObject[];
  /** The namespace of the objects that name none, if the user has chosen one. */
  namespace: string | undefined;
  config: CheckConfig;
}

/** @throws Error if an object is invalid, or doesn't fit the check file */
export function adapt(input: AdaptationInput, env: IssueEnv): Adaptation {
  const draft = new Draft(input.prerequisites, input.config, env);
  normalize(input.manifests, input.namespace, draft);
  for (const step of STEPS) step(draft);
  return draft;
}

export const describeSubstitution = ({ action, subjects, meaning }: Substitution): string =>
  `${action}: ${subjects.join(", ")}. ${meaning}`;
