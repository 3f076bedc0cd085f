import { CustomResourceDefinitions, ValidatingAdmissionPolicies } from "@flotilla/api";
import { selfKey } from "@flotilla/controller";
import { typeCheck } from "@flotilla/kube-cel";
import { type Needs, startReconciler } from "../context.ts";
import { getKinds } from "./kinds.ts";

const MANAGER = "validatingadmissionpolicy-status-controller";

/**
 * Checks the expressions of each policy against the kinds to which it applies, and writes type
 * errors into its status (KEP-3488). This happens once for each generation and doesn't affect
 * whether the policy is enforced.
 */
export function startPolicyStatusController(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const policies = informers.informer(ValidatingAdmissionPolicies);
  const definitions = informers.informer(CustomResourceDefinitions);
  const kinds = getKinds(() => definitions.lister.list());
  const controller = startReconciler(context, [policies, definitions], {
    name: "validatingadmissionpolicy-status",
    workers: 5,
    reconcile: async (name) => {
      const policy = policies.lister.get(name);
      const generation = policy?.metadata.generation ?? 0;
      if (!policy || generation <= (policy.status?.observedGeneration ?? 0)) return;
      const expressionWarnings = typeCheck(policy, kinds);
      const typeChecking = expressionWarnings.length > 0 ? { expressionWarnings } : {};
      const status = { ...policy.status, observedGeneration: generation, typeChecking };
      await client.updateStatus(
        ValidatingAdmissionPolicies,
        { ...policy, status },
        { fieldManager: MANAGER },
      );
    },
  });
  controller.watch(policies, selfKey);
}
