/**
 * Checks the types in a syntax tree and turns it into closures, both in one pass. It collects all
 * errors, so that the author sees them at once.
 */
import type { NonEmpty } from "@flotilla/base";
import { compileList, compileMap, compileMessage, join } from "./aggregates.ts";
import type { Node } from "./ast.ts";
import { compileBind, compileOptMap } from "./bindings.ts";
import { type Call, compileCall } from "./calls.ts";
import { compileComprehension } from "./comprehensions.ts";
import { ConstantConversions } from "./constant-conversions.ts";
import { typeOfConstant } from "./constants.ts";
import { EvaluationError, type Issue } from "./errors.ts";
import type { Evaluation } from "./evaluation.ts";
import type { Overload } from "./functions.ts";
import { logical } from "./logical.ts";
import { readIndex, readOptionalIndex, selectField, testField } from "./select.ts";
import {
  assignable,
  BOOL,
  type CelType,
  createOptionalType,
  DYN,
  INT,
  isDyn,
  type ObjectType,
  OPEN,
  TYPE,
  typeSize,
  typeText,
} from "./types.ts";
import { TypeValue, type Value } from "./values.ts";

/**
 * Checking a call visits all parts of the types of its arguments. Real types have fewer than ten.
 */
const MAX_TYPE_SIZE = 256;

export type Run = (evaluation: Evaluation) => Value;

/** A subexpression that has been checked and can be run. */
export interface Compiled {
  type: CelType;
  run: Run;
}

/** A call and its possible overloads. If there are several, the values decide at run time. */
export interface Resolved {
  name: string;
  overloads: readonly Overload[];
  /** True if the part before the dot belongs to the function's name, as in sets.contains. */
  namespaced: boolean;
}

export interface Variable {
  slot: number;
  type: CelType;
}

/** Finds an object type by its name, or returns undefined if there is no such type. */
export type MessageTypes = (name: string) => ObjectType | undefined;

/** Identifiers that stand for types. */
const TYPE_NAMES: Record<string, string> = Object.fromEntries(
  [
    "bool",
    "int",
    "uint",
    "double",
    "string",
    "bytes",
    "list",
    "map",
    "null_type",
    "type",
    "optional_type",
  ].map((name) => [name, name]),
);
for (const name of ["google.protobuf.Timestamp", "google.protobuf.Duration"]) {
  TYPE_NAMES[name] = name;
}

export class Compiler {
  readonly issues: Issue[] = [];
  /**
   * Results for later passes over the tree: the type of each node, the overloads of each call, and
   * the nodes that are qualified names.
   */
  readonly types = new Map<Node, CelType>();
  readonly calls = new Map<Node, Resolved>();
  readonly names = new Set<Node>();
  readonly conversions = new ConstantConversions();
  /** The variables that the expression uses. */
  readonly referencedVariables = new Set<string>();
  readonly functions: ReadonlyMap<string, readonly Overload[]>;
  /** If true, all elements of a list or map must have the same type, as in Kubernetes. */
  homogeneous: boolean;
  /** The types that `Name{…}` can create. */
  readonly messages: MessageTypes | undefined;
  /** The variables of all scopes, with the innermost scope last. */
  private readonly scopes: NonEmpty<Map<string, Variable>>;
  private slotCount: number;

  constructor(
    functions: ReadonlyMap<string, readonly Overload[]>,
    variables: ReadonlyMap<string, Variable>,
    { homogeneous, messages }: { homogeneous: boolean; messages: MessageTypes | undefined },
  ) {
    this.functions = functions;
    this.homogeneous = homogeneous;
    this.messages = messages;
    this.scopes = [new Map(variables)];
    this.slotCount = variables.size;
  }

  get slots(): number {
    return this.slotCount;
  }

  issue(at: number, message: string): Compiled {
    this.issues.push({ at, message });
    // The type fits everywhere, so that one mistake causes only one error.
    return { type: OPEN, run: () => null };
  }

  /** Calls `body` with additional variables, and passes it the first of their consecutive slots. */
  within<T>(names: Record<string, CelType>, body: (firstSlot: number) => T): T {
    const firstSlot = this.slotCount;
    const scope = new Map<string, Variable>();
    for (const [name, type] of Object.entries(names)) {
      scope.set(name, { slot: this.slotCount++, type });
    }
    this.scopes.push(scope);
    try {
      return body(firstSlot);
    } finally {
      this.scopes.pop();
    }
  }

  /** Does the same as `compile`, but the elements of literals may have different types. */
  compileMixed(node: Node): Compiled {
    const before = this.homogeneous;
    this.homogeneous = false;
    try {
      return this.compile(node);
    } finally {
      this.homogeneous = before;
    }
  }

  compile(node: Node): Compiled {
    let compiled = this.compileNode(node);
    if (typeSize(compiled.type) > MAX_TYPE_SIZE) {
      compiled = this.issue(node.at, "type is too complex");
    }
    this.types.set(node, compiled.type);
    return compiled;
  }

  private compileNode(node: Node): Compiled {
    switch (node.kind) {
      case "const":
        return { type: typeOfConstant(node.value), run: () => node.value };
      case "ident":
        return this.identifier(node.name, node.at);
      case "select":
        return this.select(node);
      case "test":
        return this.test(node);
      case "index":
        return this.index(node);
      case "and":
      case "or":
        return this.logical(node);
      case "conditional":
        return this.conditional(node);
      case "list":
        return compileList(this, node);
      case "map":
        return compileMap(this, node);
      case "message":
        return compileMessage(this, node);
      case "bind":
        return compileBind(this, node);
      case "optMap":
        return compileOptMap(this, node);
      case "comprehension":
        return compileComprehension(this, node);
      case "call":
        return compileCall(this, node as Call);
    }
  }

  /** Returns `a.b.c` as a single name, or undefined if it begins with a variable. */
  qualifiedName(node: Node): string | undefined {
    if (node.kind === "ident") {
      return this.find(node.name) ? undefined : node.name.replace(/^\./, "");
    }
    if (node.kind !== "select" || node.optional) return undefined;
    const operand = this.qualifiedName(node.operand);
    return operand === undefined ? undefined : `${operand}.${node.field}`;
  }

  private find(name: string): Variable | undefined {
    if (name.startsWith(".")) return this.scopes[0].get(name.slice(1));
    for (let depth = this.scopes.length - 1; depth >= 0; depth--) {
      const found = this.scopes[depth]?.get(name);
      if (found) return found;
    }
    return undefined;
  }

  private identifier(name: string, at: number): Compiled {
    const variable = this.find(name);
    const bare = name.replace(/^\./, "");
    if (variable && this.scopes[0].get(bare) === variable) this.referencedVariables.add(bare);
    if (!variable) {
      return (
        this.typeName(name) ?? this.issue(at, `undeclared reference to '${name}' (in container '')`)
      );
    }
    const { slot, type } = variable;
    return {
      type,
      run(evaluation) {
        evaluation.charge(1);
        const value = evaluation.slots[slot];
        if (value === undefined) throw new EvaluationError(`no such attribute(s): ${name}`);
        return value;
      },
    };
  }

  private typeName(name: string): Compiled | undefined {
    const type = Object.hasOwn(TYPE_NAMES, name) ? TYPE_NAMES[name] : undefined;
    if (type === undefined) return undefined;
    const value = new TypeValue(type);
    return { type: TYPE, run: () => value };
  }

  private select(node: Extract<Node, { kind: "select" }>): Compiled {
    // A variable's name may contain a dot: authorizer.requestResource.
    const dotted =
      node.operand.kind === "ident" && !node.optional ? `${node.operand.name}.${node.field}` : "";
    const qualified = this.qualifiedName(node);
    const found = this.scopes[0].has(dotted)
      ? this.identifier(dotted, node.at)
      : qualified && this.typeName(qualified);
    if (found) {
      this.names.add(node);
      return found;
    }

    const operand = this.compile(node.operand);
    const chained = operand.type.kind === "optional";
    const member = this.fieldType(
      operand.type.kind === "optional" ? operand.type.value : operand.type,
      node.field,
      node.at,
    );
    const optional = chained || node.optional;
    // A value of type dyn may be an optional at run time, and so may its field.
    const type = optional && member.kind !== "optional" ? createOptionalType(member) : member;
    const { field } = node;

    return {
      type,
      run(evaluation) {
        evaluation.charge(1);
        return selectField(operand.run(evaluation), field, node.optional);
      },
    };
  }

  private fieldType(type: CelType, field: string, at: number): CelType {
    if (isDyn(type)) return DYN;
    if (type.kind === "map") return type.value;
    if (type.kind !== "object") {
      return this.issue(at, `type '${typeText(type)}' does not support field selection`).type;
    }
    return type.field(field)?.type ?? this.issue(at, `undefined field '${field}'`).type;
  }

  private test(node: Extract<Node, { kind: "test" }>): Compiled {
    const operand = this.compile(node.operand);
    this.fieldType(
      operand.type.kind === "optional" ? operand.type.value : operand.type,
      node.field,
      node.at,
    );
    return {
      type: BOOL,
      run(evaluation) {
        evaluation.charge(1);
        return testField(operand.run(evaluation), node.field);
      },
    };
  }

  private index(node: Extract<Node, { kind: "index" }>): Compiled {
    const operand = this.compile(node.operand);
    const index = this.compile(node.index);
    const chained = operand.type.kind === "optional";
    const inner = operand.type.kind === "optional" ? operand.type.value : operand.type;

    let type: CelType | undefined;
    if (isDyn(inner)) {
      type = DYN;
    } else if (inner.kind === "list" && assignable(INT, index.type, new Map())) {
      type = inner.element;
    } else if (inner.kind === "map" && assignable(inner.key, index.type, new Map())) {
      type = inner.value;
    }
    if (type === undefined) {
      const types = `${typeText(operand.type)}, ${typeText(index.type)}`;
      return this.issue(
        node.at,
        `found no matching overload for '${node.optional ? "_[?_]" : "_[_]"}' applied to '(${types})'`,
      );
    }

    const read = node.optional ? readOptionalIndex : readIndex;
    return {
      // A value of type dyn may be a list or a map. Then cel-go doesn't even know that the result
      // is an optional.
      type: (chained || node.optional) && !isDyn(inner) ? createOptionalType(type) : type,
      run(evaluation) {
        evaluation.charge(1);
        return read(operand.run(evaluation), index.run(evaluation));
      },
    };
  }

  private logical(node: Extract<Node, { kind: "and" | "or" }>): Compiled {
    const terms = node.terms.map((term) => this.compile(term));
    const wrong = terms.findIndex((term) => !assignable(BOOL, term.type, new Map()));
    if (wrong >= 0) {
      const types = wrong === 0 ? terms.slice(0, 2) : terms.slice(wrong - 1, wrong + 1);
      const shown = types.map(({ type }) => typeText(type)).join(", ");
      return this.issue(
        node.at,
        `found no matching overload for '${node.kind === "and" ? "_&&_" : "_||_"}' applied to '(${shown})'`,
      );
    }
    const shortCircuit = node.kind === "or";
    const runs = terms.map((term) => term.run);
    return {
      type: BOOL,
      run: (evaluation) => logical(runs, (run) => run(evaluation), shortCircuit),
    };
  }

  private conditional(node: Extract<Node, { kind: "conditional" }>): Compiled {
    const test = this.compile(node.test);
    const then = this.compile(node.then);
    const otherwise = this.compile(node.otherwise);
    const type = join(then.type, otherwise.type);
    if (!assignable(BOOL, test.type, new Map()) || type === undefined) {
      const types = [test, then, otherwise].map((part) => typeText(part.type)).join(", ");
      return this.issue(node.at, `found no matching overload for '_?_:_' applied to '(${types})'`);
    }
    return {
      type,
      run(evaluation) {
        evaluation.charge(1);
        const chosen = test.run(evaluation);
        if (typeof chosen !== "boolean") throw new EvaluationError("no such overload");
        return chosen ? then.run(evaluation) : otherwise.run(evaluation);
      },
    };
  }
}
