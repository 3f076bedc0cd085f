import {
  ApiError,
  type KubeObject,
  type MutatingAdmissionPolicy,
  type MutatingAdmissionPolicyBinding,
} from "@flotilla/api";
import { pacer } from "../../request/pacer.ts";
import { cachedObjects } from "../../storage/cached.ts";
import { isIgnorable } from "../matching/budget.ts";
import { mutateInVersion } from "../matching/change.ts";
import { isExemptFromPolicies } from "../matching/rules.ts";
import { type AdmissionPlugin, forbiddenError } from "../plugin.ts";
import { MutationRounds, type Reinvocation } from "../reinvocation.ts";
import {
  compiledOnce,
  listApplications,
  namesFor,
  type PolicyDeps,
  type PolicyRequest,
} from "./applications.ts";
import { type CompiledMutation, compileMutation, type Mutation } from "./compiled.ts";
import { evaluatePatch } from "./evaluate.ts";
import { applyMutationResult } from "./patch.ts";

/** Runs MutatingAdmissionPolicies (KEP-3962). Each sees the mutations of those before it. */
export function mutatingAdmissionPolicies(deps: PolicyDeps): AdmissionPlugin {
  const compile = compiledOnce(compileMutation);
  return {
    name: "MutatingAdmissionPolicy",
    mutate(attributes, object, old) {
      const bindings = cachedObjects(deps.store, "mutatingadmissionpolicybindings", "");
      if (bindings.length === 0 || isExemptFromPolicies(attributes)) return;
      const policies = cachedObjects(deps.store, "mutatingadmissionpolicies", "");
      const request = { attributes, object, old, pace: pacer(deps.clock) };
      return mutateAll(deps, { policies, bindings, compile }, request);
    },
  };
}

async function mutateAll(
  deps: PolicyDeps,
  configured: Parameters<
    typeof listApplications<
      MutatingAdmissionPolicy,
      MutatingAdmissionPolicyBinding,
      CompiledMutation
    >
  >[1],
  request: MutatedRequest,
): Promise<void> {
  const { attributes, object } = request;
  const applications = await listApplications(deps, configured, request);
  if (applications.length === 0) return;

  const reinvocation = (attributes.rounds ?? new MutationRounds()).of("MutatingAdmissionPolicy");
  reinvocation.begin(object);

  const problems: Problem[] = [];
  let isPatched = false;
  for (const application of applications) {
    await request.pace();
    const { policy, binding } = application;
    const { found, applied } = await mutate(deps, application, request, reinvocation);
    isPatched ||= applied > 0;

    const by = binding
      ? `policy '${policy.metadata.name}' with binding '${binding.metadata.name}'`
      : `policy "${policy.metadata.name}"`;
    for (const problem of found) {
      if (problem.ignorable && policy.spec?.failurePolicy === "Ignore") continue;
      problems.push({ ...problem, message: `${by} denied request: ${problem.message}` });
    }
  }

  // As in upstream, any patch causes a second round, even if it changes nothing. So a policy with
  // IfNeeded also sees its own changes.
  if (isPatched) reinvocation.repeat();
  reinvocation.end(object);

  const [first, ...others] = problems;
  if (first) throw rejection(request, [first, ...others]);
}

type Applied = Awaited<
  ReturnType<
    typeof listApplications<
      MutatingAdmissionPolicy,
      MutatingAdmissionPolicyBinding,
      CompiledMutation
    >
  >
>[number];

/** Why a policy couldn't be applied. */
interface Problem {
  message: string;
  reason: "Forbidden" | "Invalid";
  /** Whether `failurePolicy: Ignore` applies. */
  ignorable: boolean;
}

type MutatedRequest = PolicyRequest & { object: KubeObject };

/**
 * Applies a policy's mutations one after the other, and counts those that don't fail. They change
 * the request's object in place.
 */
async function mutate(
  deps: PolicyDeps,
  application: Applied,
  request: MutatedRequest,
  reinvocation: Reinvocation,
): Promise<{ found: Problem[]; applied: number }> {
  if ("error" in application) {
    return {
      found: [{ message: application.error, reason: "Forbidden", ignorable: true }],
      applied: 0,
    };
  }

  const { policy, binding, compiled, param } = application;
  const names = compiled.conditions.empty ? {} : await namesFor(deps, request, application);
  const verdict = compiled.conditions.check(() => names);
  if (verdict === "no match") return { found: [], applied: 0 };
  if (verdict !== "match") {
    return {
      found: [{ message: verdict.error, reason: "Invalid", ignorable: verdict.ignorable }],
      applied: 0,
    };
  }

  const id = [policy, binding, param]
    .map((one) => `${one?.metadata.namespace ?? ""}/${one?.metadata.name ?? ""}`)
    .join(" ");
  if (!reinvocation.isDue(id)) return { found: [], applied: 0 };

  const problems: Problem[] = [];
  let changed = false;
  for (const mutation of compiled.mutations) {
    await request.pace();
    try {
      changed = (await applyMutation(deps, application, mutation, request)) || changed;
    } catch (error) {
      if (error instanceof ApiError) throw error;
      problems.push({
        message: (error as Error).message,
        reason: "Invalid",
        ignorable: isIgnorable(error),
      });
    }
  }

  reinvocation.done(id, changed, policy.spec?.reinvocationPolicy);
  return { found: problems, applied: compiled.mutations.length - problems.length };
}

/** Returns whether the mutation has changed the object. */
async function applyMutation(
  deps: PolicyDeps,
  application: Exclude<Applied, { error: string }>,
  { patchType, patch }: Mutation,
  request: MutatedRequest,
): Promise<boolean> {
  const { attributes, object } = request;
  const { objectDefinition, definition } = attributes;
  const value = evaluatePatch(
    application.compiled,
    patch,
    await namesFor(deps, request, application),
  );
  const view = objectDefinition ?? application.view;
  return mutateInVersion(objectDefinition ?? definition, view, object, (versioned) =>
    applyMutationResult(patchType, view, versioned, value),
  );
}

/**
 * Creates an error with the message of the first problem and all problems as causes. Its code is
 * always 403, as in upstream.
 */
function rejection(
  { attributes, object }: PolicyRequest,
  problems: readonly [Problem, ...Problem[]],
): ApiError {
  const [{ message, reason }] = problems;
  const { status } = forbiddenError(attributes, object, "");
  return new ApiError({
    ...status,
    message,
    reason,
    details: {
      ...status.details,
      causes: problems.map((problem) => ({ message: problem.message })),
    },
  });
}
