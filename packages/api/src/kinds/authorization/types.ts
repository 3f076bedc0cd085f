import type * as k8s from "@kubernetes/client-node";
import { virtualType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export const LocalSubjectAccessReviews = virtualType(
  "authorization.k8s.io",
  "v1",
  "localsubjectaccessreviews",
  "LocalSubjectAccessReview",
);

export const SelfSubjectAccessReviews = virtualType(
  "authorization.k8s.io",
  "v1",
  "selfsubjectaccessreviews",
  "SelfSubjectAccessReview",
  { namespaced: false },
);

export const SelfSubjectRulesReviews = virtualType(
  "authorization.k8s.io",
  "v1",
  "selfsubjectrulesreviews",
  "SelfSubjectRulesReview",
  { namespaced: false },
);

export type SubjectAccessReview = Obj<k8s.V1SubjectAccessReview>;
export const SubjectAccessReviews = virtualType<SubjectAccessReview>(
  "authorization.k8s.io",
  "v1",
  "subjectaccessreviews",
  "SubjectAccessReview",
  { namespaced: false },
);
