import type * as k8s from "@kubernetes/client-node";
import { virtualType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export const SelfSubjectReviews = virtualType(
  "authentication.k8s.io",
  "v1",
  "selfsubjectreviews",
  "SelfSubjectReview",
  { namespaced: false },
);

export type TokenReview = Obj<k8s.V1TokenReview>;
export const TokenReviews = virtualType<TokenReview>(
  "authentication.k8s.io",
  "v1",
  "tokenreviews",
  "TokenReview",
  { namespaced: false },
);
