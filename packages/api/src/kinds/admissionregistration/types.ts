import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type MutatingAdmissionPolicy = Obj<k8s.V1MutatingAdmissionPolicy>;
export const MutatingAdmissionPolicies = resourceType<MutatingAdmissionPolicy>(
  "admissionregistration.k8s.io",
  "v1",
  "mutatingadmissionpolicies",
  "MutatingAdmissionPolicy",
  { namespaced: false },
);

export type MutatingAdmissionPolicyBinding = Obj<k8s.V1MutatingAdmissionPolicyBinding>;
export const MutatingAdmissionPolicyBindings = resourceType<MutatingAdmissionPolicyBinding>(
  "admissionregistration.k8s.io",
  "v1",
  "mutatingadmissionpolicybindings",
  "MutatingAdmissionPolicyBinding",
  { namespaced: false },
);

export type MutatingWebhookConfiguration = Obj<k8s.V1MutatingWebhookConfiguration>;
export const MutatingWebhookConfigurations = resourceType<MutatingWebhookConfiguration>(
  "admissionregistration.k8s.io",
  "v1",
  "mutatingwebhookconfigurations",
  "MutatingWebhookConfiguration",
  { namespaced: false },
);

export type ValidatingAdmissionPolicy = Obj<k8s.V1ValidatingAdmissionPolicy>;
export const ValidatingAdmissionPolicies = resourceType<ValidatingAdmissionPolicy>(
  "admissionregistration.k8s.io",
  "v1",
  "validatingadmissionpolicies",
  "ValidatingAdmissionPolicy",
  { namespaced: false },
);

export type ValidatingAdmissionPolicyBinding = Obj<k8s.V1ValidatingAdmissionPolicyBinding>;
export const ValidatingAdmissionPolicyBindings = resourceType<ValidatingAdmissionPolicyBinding>(
  "admissionregistration.k8s.io",
  "v1",
  "validatingadmissionpolicybindings",
  "ValidatingAdmissionPolicyBinding",
  { namespaced: false },
);

export type ValidatingWebhookConfiguration = Obj<k8s.V1ValidatingWebhookConfiguration>;
export const ValidatingWebhookConfigurations = resourceType<ValidatingWebhookConfiguration>(
  "admissionregistration.k8s.io",
  "v1",
  "validatingwebhookconfigurations",
  "ValidatingWebhookConfiguration",
  { namespaced: false },
);
