// The adaptation makes production's manifests run in a temporary cluster. It is pure, and records
// every difference from the manifests, with what that means for the verdict.
import type { IssueEnv } from "@flotilla/pki";
import { listNamespaces } from "../copies/relocate.ts";
import type { Manifest } from "../input/manifests.ts";
import { provideClasses } from "./classes.ts";
import { skipCustomResources } from "./custom-resources.ts";
import { Draft, type DraftInput, type Substitution } from "./draft.ts";
import { linkConvertedWorkloads } from "./foreign-workloads.ts";
import { selectHooks } from "./hooks.ts";
import { adaptImages } from "./images.ts";
import { merge } from "./merge.ts";
import { planNodes } from "./nodes.ts";
import { normalize } from "./normalize.ts";
import { limitReplicas, startScaledDown } from "./replicas.ts";
import { adaptRoutes } from "./routes.ts";
import { provideAccounts, provideValues } from "./secrets.ts";
import { addStandIns } from "./stand-ins.ts";
import { adaptStorage } from "./storage.ts";
import { leaveDefaultNamespace, linkSupporting, shelterPods } from "./supporting.ts";

/** The steps after `normalize`, in order. */
const STEPS: readonly ((draft: Draft) => void)[] = [
  selectHooks,
  linkSupporting,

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
  | "supporting"
  | "cluster"
  | "missing"
  | "substitutions"
  | "upgradeHooks"
  | "skippedWorkloads"
>;

export interface AdaptationInput extends DraftInput {
  manifests: readonly Manifest[];
  /** The namespace of the objects that name none, if the user has chosen one. */
  namespace: string | undefined;
}

/**
 * Adapts one version of an application. The check file may have entries for another.
 * @throws Error if an object is invalid
 */
export function adaptVersion(input: AdaptationInput, env: IssueEnv): Draft {
  const draft = new Draft(input, env);
  normalize(input.manifests, input.namespace, draft);
  for (const step of STEPS) step(draft);

  const { supporting } = input;
  if (!supporting) return draft;
  const own = listNamespaces(draft.objects);
  const shared = listNamespaces(supporting.objects).find((name) => own.includes(name));
  if (shared) {
    throw new Error(
      `--with: the application uses the namespace ${shared} too. Add those objects to its manifests`,
    );
  }
  merge(draft, supporting);
  draft.unusedEntries = draft.unusedEntries.filter((entry) =>
    supporting.unusedEntries.includes(entry),
  );
  return draft;
}

/**
 * Adapts what `--with` installs.
 * @throws Error if an object is invalid
 */
export function adaptSupporting(
  { manifests, config }: Pick<AdaptationInput, "manifests" | "config">,
  env: IssueEnv,
): Draft {
  const own = { manifests, namespace: undefined, prerequisites: [] };
  const draft = adaptVersion({ ...own, config: { ...config, standIns: [] } }, env);
  shelterPods(draft);
  leaveDefaultNamespace(draft);
  return draft;
}

/** @throws Error if an entry of the check file applies to none of the versions */
export function requireUsedEntries(drafts: readonly Draft[]): void {
  const unused = drafts[0]?.unusedEntries.find((entry) =>
    drafts.every(({ unusedEntries }) => unusedEntries.includes(entry)),
  );
  if (unused) throw new Error(unused);
}

/** @throws Error if an object is invalid, or doesn't fit the check file */
export function adapt(input: AdaptationInput, env: IssueEnv): Adaptation {
  const draft = adaptVersion(input, env);
  requireUsedEntries([draft]);
  return draft;
}

export const describeSubstitution = ({ action, subjects, meaning }: Substitution): string =>
  `${action}: ${subjects.join(", ")}. ${meaning}`;
