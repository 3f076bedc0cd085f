/**
 * Authorization reviews. The result is returned in the response to the create request, and nothing
 * is stored.
 */
import { defineResource } from "../../define.ts";
import {
  LocalSubjectAccessReviews,
  SelfSubjectAccessReviews,
  SelfSubjectRulesReviews,
  SubjectAccessReviews,
} from "./types.ts";

export const localSubjectAccessReviews = defineResource(LocalSubjectAccessReviews);
export const selfSubjectAccessReviews = defineResource(SelfSubjectAccessReviews);
export const selfSubjectRulesReviews = defineResource(SelfSubjectRulesReviews);
export const subjectAccessReviews = defineResource(SubjectAccessReviews);
