import { toJson } from "@flotilla/cel";
import { type Compiled, compileForClaims, compileForUser } from "@flotilla/kube-cel";
import type { User } from "../../request/call.ts";
import type { JwtDocument, PrefixedClaimOrExpression } from "./document.ts";

/** The claims of a token whose signature is valid. */
export type Claims = Readonly<Record<string, unknown>>;

/**
 * Returns a function that maps a token's claims to a user.
 * @param document has been validated
 */
export function userMapper({
  claimMappings,
  claimValidationRules = [],
  userValidationRules = [],
}: JwtDocument): (claims: Claims) => User {
  const { username, groups = {}, uid = {}, extra = [] } = claimMappings;

  const getName = username.claim
    ? claimedName(username.claim)
    : stringExpression("username", username.expression!);
  const uidClaim = uid.claim;
  const readUid = uidClaim
    ? (claims: Claims) => stringClaim(claims, uidClaim)
    : uid.expression
      ? stringExpression("uid", uid.expression)
      : undefined;
  const readGroups = groupReader(groups);
  const extras = extra.map(({ key, valueExpression }) => ({
    key,
    listValues: stringListExpression("extra", valueExpression),
  }));

  const checks = claimValidationRules.map(({ claim, requiredValue = "", expression, message }) =>
    claim
      ? requiredClaim(claim, requiredValue)
      : condition(compileForClaims(expression!), "claims", message),
  );
  const userChecks = userValidationRules.map(({ expression, message }) =>
    condition(compileForUser(expression), "user", message),
  );

  return (claims) => {
    const name = (username.prefix ?? "") + getName(claims);
    const id = readUid?.(claims);
    const values = Object.fromEntries(
      extras
        .map(({ key, listValues }) => [key, listValues(claims)] as const)
        .filter(([, texts]) => texts.length > 0),
    );
    const user: User = {
      name,
      ...(id ? { uid: id } : {}),
      groups: readGroups(claims),
      ...(Object.keys(values).length > 0 ? { extra: values } : {}),
    };

    for (const check of checks) check(claims);
    for (const check of userChecks) {
      check({ username: name, uid: id ?? "", groups: user.groups, extra: values });
    }
    return user;
  };
}

function stringClaim(claims: Claims, claim: string): string {
  const value = claims[claim];
  if (value === undefined) throw new Error(`claim ${claim} not present`);
  if (typeof value !== "string") throw new Error(`claim ${claim} is not a string`);
  return value;
}

function claimedName(claim: string): (claims: Claims) => string {
  return (claims) => {
    const verified = claims["email_verified"];
    if (claim === "email" && verified !== undefined && verified !== true) {
      throw new Error("email not verified");
    }
    return stringClaim(claims, claim);
  };
}

function groupReader({
  claim,
  prefix = "",
  expression,
}: PrefixedClaimOrExpression): (claims: Claims) => string[] {
  if (expression) return stringListExpression("groups", expression);
  return (claims) => {
    const groups = claim ? claims[claim] : undefined;
    if (
      claim &&
      groups === undefined &&
      claim in ((claims["_claim_names"] as object | undefined) ?? {})
    ) {
      throw new Error(`claim ${claim} is a distributed claim, which this server does not resolve`);
    }
    const list = [groups ?? []].flat();
    if (!list.every((group) => typeof group === "string")) {
      throw new Error(`claim ${claim} must be a string or a list of strings`);
    }
    return list.map((group) => prefix + group);
  };
}

function requiredClaim(claim: string, expected: string): (claims: Claims) => void {
  return (claims) => {
    const value = stringClaim(claims, claim);
    if (value !== expected) {
      throw new Error(
        `required claim ${claim} value does not match. Got = ${value}, want = ${expected}`,
      );
    }
  };
}

function condition(
  compiled: Compiled,
  variable: "claims" | "user",
  message = "",
): (value: object) => void {
  return (value) => {
    if (run(compiled, variable, value) !== true) {
      throw new Error(`validation expression '${compiled.expression}' failed: ${message}`);
    }
  };
}

function stringExpression(what: string, expression: string): (claims: Claims) => string {
  const compiled = compileForClaims(expression);
  return (claims) => {
    const value = run(compiled, "claims", claims);
    if (typeof value !== "string") throw new Error(`${what} claim expression must return a string`);
    return value;
  };
}

/** Compiles an expression that maps claims to a list of strings. An empty string means no value. */
function stringListExpression(what: string, expression: string): (claims: Claims) => string[] {
  const compiled = compileForClaims(expression);
  return (claims) => {
    const values = [run(compiled, "claims", claims) ?? []].flat();
    if (!values.every((value) => typeof value === "string")) {
      throw new Error(`${what} claim expression must return a string or a list of strings`);
    }
    return values.filter((value) => value !== "");
  };
}

function run(compiled: Compiled, variable: string, value: object): unknown {
  if ("error" in compiled) throw new Error(compiled.error);
  return toJson(compiled.program.evaluate({ [variable]: value }));
}
