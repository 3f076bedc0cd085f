/**
 * Kubernetes' "authz" CEL library, with which expressions can run authorization checks (KEP-3488).
 */
import { type Library, method, Opaque, opaque } from "@flotilla/cel";

const NAMESPACE = "kubernetes.authorization";
/**
 * The cost of one check. It is high because a check scans roles and bindings (upstream charges the
 * same).
 */
const CHECK_COST = 350_000;

export interface AccessAttributes {
  verb: string;
  /** The path of a request that isn't for a resource. */
  path?: string;
  group?: string;
  version?: string;
  resource?: string;
  subresource?: string;
  namespace?: string;
  name?: string;
  /** The selector as the expression gives it. The authorizer finds out whether it is valid. */
  fieldSelector?: string;
  labelSelector?: string;
}

/** Authorizes requests for one user. */
export interface Access {
  check(attributes: AccessAttributes): { allowed: boolean; reason: string };
  /** Returns an authorizer for a service account. */
  as(namespace: string, name: string): Access;
}

/** An immutable step in building an authorization check. Each method call returns the next one. */
abstract class Step extends Opaque {
  override equals(other: Opaque): boolean {
    return this === other;
  }
}

export class AuthorizerValue extends Step {
  override readonly typeName = `${NAMESPACE}.Authorizer`;
  readonly access: Access;

  constructor(access: Access) {
    super();
    this.access = access;
  }
}

class PathCheck extends Step {
  override readonly typeName = `${NAMESPACE}.PathCheck`;
  readonly access: Access;
  readonly path: string;

  constructor(access: Access, path: string) {
    super();
    this.access = access;
    this.path = path;
  }
}

class GroupCheck extends Step {
  override readonly typeName = `${NAMESPACE}.GroupCheck`;
  readonly access: Access;
  readonly group: string;

  constructor(access: Access, group: string) {
    super();
    this.access = access;
    this.group = group;
  }
}

type Target = Omit<AccessAttributes, "verb" | "path">;

export class ResourceCheck extends Step {
  override readonly typeName = `${NAMESPACE}.ResourceCheck`;
  readonly access: Access;
  readonly target: Target;

  constructor(access: Access, target: Target) {
    super();
    this.access = access;
    this.target = target;
  }

  with(more: Target): ResourceCheck {
    return new ResourceCheck(this.access, { ...this.target, ...more });
  }
}

class DecisionValue extends Step {
  override readonly typeName = `${NAMESPACE}.Decision`;
  readonly allowed: boolean;
  readonly reason: string;

  constructor({ allowed, reason }: { allowed: boolean; reason: string }) {
    super();
    this.allowed = allowed;
    this.reason = reason;
  }
}

const A = `${NAMESPACE}.Authorizer`;
const P = `${NAMESPACE}.PathCheck`;
const G = `${NAMESPACE}.GroupCheck`;
const R = `${NAMESPACE}.ResourceCheck`;
const D = `${NAMESPACE}.Decision`;

export const AUTHORIZER = opaque(A);
export const RESOURCE_CHECK = opaque(R);

/** Methods that narrow the check. Each is named after the attribute that it sets. */
const NARROWING = ["subresource", "namespace", "name", "fieldSelector", "labelSelector"] as const;

export const AUTHORIZER_LIBRARY: Library = [
  method("path", `${A}, string -> ${P}`, ([{ access }, path]) => new PathCheck(access, path)),
  method("group", `${A}, string -> ${G}`, ([{ access }, group]) => new GroupCheck(access, group)),
  method(
    "serviceAccount",
    `${A}, string, string -> ${A}`,
    ([{ access }, namespace, name]) => new AuthorizerValue((access as Access).as(namespace, name)),
  ),
  method(
    "resource",
    `${G}, string -> ${R}`,
    ([{ access, group }, resource]) => new ResourceCheck(access, { group, resource }),
  ),
  ...NARROWING.map((part) =>
    method(part, `${R}, string -> ${R}`, ([check, text]) =>
      (check as ResourceCheck).with({ [part]: text }),
    ),
  ),
  method("check", `${P}, string -> ${D}`, ([check, verb], evaluation) => {
    evaluation.charge(CHECK_COST);
    const { access, path } = check as PathCheck;
    return new DecisionValue(access.check({ verb, path }));
  }),
  method("check", `${R}, string -> ${D}`, ([check, verb], evaluation) => {
    evaluation.charge(CHECK_COST);
    const { access, target } = check as ResourceCheck;
    return new DecisionValue(access.check({ ...target, verb }));
  }),
  method("allowed", `${D} -> bool`, ([{ allowed }]) => allowed),
  method("reason", `${D} -> string`, ([{ reason }]) => reason),
  // Our authorizers decide from memory, so they never fail.
  method("errored", `${D} -> bool`, () => false),
  method("error", `${D} -> string`, () => ""),
];
