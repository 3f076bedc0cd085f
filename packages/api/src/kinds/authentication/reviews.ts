/**
 * Authentication reviews. The result is returned in the response to the create request, and nothing
 * is stored.
 */
import { defineResource } from "../../define.ts";
import { SelfSubjectReviews, TokenReviews } from "./types.ts";

export const selfSubjectReviews = defineResource(SelfSubjectReviews);
export const tokenReviews = defineResource(TokenReviews);
