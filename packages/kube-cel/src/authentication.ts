/**
 * Expressions of an AuthenticationConfiguration, such as `claims.sub` and
 * `!user.username.startsWith("system:")` (KEP-3331).
 */
import { createMapType, DYN, STRING } from "@flotilla/cel";
import { USER } from "./admission-types.ts";
import { type Compiled, compileTo } from "./policy.ts";

const CLAIMS = createMapType(STRING, DYN);

/**
 * Compiles an expression that can read a token's claims in the variable `claims`.
 * @param expected the names of the allowed types of the result. If it is empty, all types are
 *   allowed
 */
export const compileForClaims = (expression: string, expected: readonly string[] = []): Compiled =>
  compileTo(expression, { claims: CLAIMS }, expected);

export const compileForUser = (expression: string): Compiled =>
  compileTo(expression, { user: USER }, ["bool"]);
