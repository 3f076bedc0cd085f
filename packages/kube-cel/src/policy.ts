/**
 * Compiles the expressions of admission (ValidatingAdmissionPolicy, matchConditions), with the
 * variables that they may use and the types that they must return. When a policy is created, its
 * objects may be of any kind. A type checker later uses the real kinds.
 */

import type { FieldErrors } from "@flotilla/api";
import { getOrInsert } from "@flotilla/base";
import {
  type CelType,
  type CompileOptions,
  compile,
  createListType,
  createMapType,
  DYN,
  type FieldType,
  NULL,
  type ObjectType,
  type Program,
  typeText,
} from "@flotilla/cel";
import { NAMESPACE, REQUEST } from "./admission-types.ts";
import { AUTHORIZER, AUTHORIZER_LIBRARY, RESOURCE_CHECK } from "./authorizer.ts";
import { JSON_PATCH_LIBRARY, patchMessage } from "./patch-types.ts";

/**
 * A compiled expression, or the reason why it is invalid. Upstream reports some reasons as
 * `internal` errors of the field.
 */
export type Compiled =
  { expression: string; program: Program } | { expression: string; error: string; internal?: true };

export interface AdmissionTypes {
  /** The type of object and oldObject. */
  object: CelType;
  /**
   * The type of params. It is undefined if the policy has no paramKind, and expressions then can't
   * use params.
   */
  params: CelType | undefined;
}

/** Returns the variables that a webhook's matchConditions may use. */
const WEBHOOK_VARIABLES = (object: CelType): Record<string, CelType> => ({
  object,
  oldObject: object,
  request: REQUEST,
  authorizer: AUTHORIZER,
  "authorizer.requestResource": RESOURCE_CHECK,
});

/** Returns the name of the type to which an expression evaluates, as error messages write it. */
export const getReturnType = ({ type }: Program): string =>
  type === NULL ? "null_type" : typeText(type);

/**
 * Compiles an expression and checks the type of its result.
 * @param expected the names of the allowed types in CEL. If it is empty, all types are allowed
 */
export function compileTo(
  expression: string,
  variables: Record<string, CelType>,
  expected: readonly string[],
  options: Partial<CompileOptions> = {},
): Compiled {
  try {
    const program = compile(expression, { variables, libraries: [AUTHORIZER_LIBRARY], ...options });
    const found = getReturnType(program);
    if (expected.length === 0 || expected.includes(found)) return runnable(program);
    const types = expected.length === 1 ? expected[0] : `one of [${expected.join(" ")}]`;
    return { expression, error: `must evaluate to ${types} but got ${found}` };
  } catch (error) {
    return { expression, error: `compilation failed: ${(error as Error).message}` };
  }
}

function runnable(program: Program): Compiled {
  const { expression, constantProblem } = program;
  if (constantProblem === undefined) return { expression, program };
  return { expression, error: `program instantiation failed: ${constantProblem}`, internal: true };
}

/** Adds the reason why an expression is invalid to the errors of its field. */
export function reportProblem(compiled: Compiled, field: string, errors: FieldErrors): void {
  if (!("error" in compiled)) return;
  if (compiled.internal) {
    errors.internal(field, compiled.error);
  } else {
    errors.invalid(field, compiled.expression, compiled.error);
  }
}

export const compileWebhookCondition = (expression: string): Compiled =>
  compileTo(expression, WEBHOOK_VARIABLES(DYN), ["bool"]);

/** The type that a mutation's expression must return, by patchType. */
const PATCHES = { ApplyConfiguration: "Object", JSONPatch: "list(JSONPatch)" } as const;
export type PatchType = keyof typeof PATCHES;

/**
 * Returns the type that later expressions see of a variable. Objects, optionals and the types of
 * libraries become dyn.
 */
function variableType(type: CelType): CelType {
  if (type.kind === "list") return createListType(variableType(type.element));
  if (type.kind === "map") return createMapType(variableType(type.key), variableType(type.value));
  return type.kind === "simple" && type.name !== "type" && type.name !== "dyn" ? type : DYN;
}

/**
 * Compiles the expressions of one policy. Variables must come first and in order, because each may
 * use the earlier ones.
 */
export class PolicyCompiler {
  private readonly names: Record<string, CelType>;
  /** The declarations of each name, in their order. */
  private readonly variables = new Map<string, { index: number; field: FieldType }[]>();
  private declared = 0;
  private readonly strict: boolean;

  /**
   * @param strict whether to check the types of results. The type checker only checks whether the
   *   expressions are valid
   */
  constructor({ object, params }: AdmissionTypes, { strict = true } = {}) {
    this.names = {
      ...WEBHOOK_VARIABLES(object),
      namespaceObject: NAMESPACE,
      ...(params ? { params } : {}),
    };
    this.strict = strict;
  }

  variable(name: string, expression: string): Compiled {
    const compiled = this.compile(expression, []);
    // An invalid variable is reported itself, so expressions that use it need no error of their
    // own.
    const field = {
      json: name,
      type: "program" in compiled ? variableType(compiled.program.type) : DYN,
    };
    getOrInsert(this.variables, name, () => []).push({ index: this.declared++, field });
    return compiled;
  }

  validation(expression: string): Compiled {
    return this.compile(expression, ["bool"]);
  }

  /**
   * Compiles a messageExpression. It can't use the authorizer, because any user may see the
   * message.
   */
  message(expression: string): Compiled {
    const { authorizer: _, "authorizer.requestResource": __, ...names } = this.names;
    return compileTo(expression, this.withVariables(names), this.expected(["string"]));
  }

  annotation(expression: string): Compiled {
    return this.compile(expression, ["string", "null_type"]);
  }

  /**
   * Compiles the expression of a mutating policy. Only these expressions can create patches, so
   * variables can't contain them.
   */
  mutation(patchType: PatchType, expression: string): Compiled {
    const variables = this.withVariables(this.names);
    return compileTo(expression, variables, this.expected([PATCHES[patchType]]), {
      messages: patchMessage,
      libraries: [AUTHORIZER_LIBRARY, JSON_PATCH_LIBRARY],
    });
  }

  /**
   * Compiles a matchCondition. It can't use variables, because they are computed only after the
   * conditions have been met.
   */
  condition(expression: string): Compiled {
    return compileTo(expression, this.names, this.expected(["bool"]));
  }

  private compile(expression: string, expected: readonly string[]): Compiled {
    return compileTo(expression, this.withVariables(this.names), this.expected(expected));
  }

  private expected = (types: readonly string[]): readonly string[] => (this.strict ? types : []);

  private withVariables(names: Record<string, CelType>): Record<string, CelType> {
    // An expression sees only the variables before it. Copying them for each expression would take
    // quadratic time.
    const count = this.declared;
    const field = (name: string) =>
      this.variables.get(name)?.findLast(({ index }) => index < count)?.field;
    const variables: ObjectType = { kind: "object", name: "kubernetes.variables", field };
    return { ...names, variables };
  }
}
