/**
 * Estimates the most that an expression can cost before it ever runs (KEP-2876). The model is
 * cel-go's checker/cost.go.
 *
 * The estimator visits the tree once, from the leaves up. For each node it returns the greatest
 * cost and the possible size of the value, because most costs grow with sizes: `x in list` reads
 * the whole list, and `list.all(x, p)` evaluates p for each element.
 * A size comes from the first of these sources that knows it:
 * 1. The expression: a literal has a known length, and `a + b` is as long as both together.
 * 2. The declaration: a type may have a `maxSize` (a schema's maxLength, maxItems or maxProperties,
 *    or what fits into one request). To find it, the estimator follows the path from a variable:
 *    self → self.items → an item → its name.
 * 3. Otherwise the size is MAX, and every cost that grows with it exceeds all budgets.
 *
 * All costs are maxima: both sides of && count, and so does the more expensive branch of ?:. One
 * unit is roughly one node, as at run time (evaluation.ts). But the two calculations are
 * independent, because a run is charged only for what it really does.
 *
 * The estimates decide which definitions a server accepts, and clients rely on that. So they match
 * upstream's estimates exactly, even where they are surprising: comparing two objects is free, for
 * example, and a map's key has no length.
 */
import type { Node } from "../ast.ts";
import type { Resolved } from "../compiler.ts";
import { type CelType, isDyn } from "../types.ts";
import type { Value } from "../values.ts";
import { estimateCall } from "./calls.ts";
import { estimateLoop } from "./loops.ts";
import { eitherSize, exactly, ONE, plus, type Size, UNKNOWN, upTo } from "./size.ts";

/** The estimate for one node. */
export interface Estimate {
  readonly cost: number;
  readonly size: Size;
  readonly type: CelType;
  /**
   * The declared type that the path from a variable leads to. It is null if the path leads to
   * nothing declared, and undefined for values that the expression creates.
   */
  readonly declared: CelType | null | undefined;
  /**
   * The sizes of a list's elements, or of a map's keys and values, if the expression creates the
   * list or map.
   */
  readonly entries: { readonly key: Size; readonly value: Size } | undefined;
  readonly literal?: Value;
}

/**
 * A variable that the expression itself defines. `declared` is null if its path leads to nothing
 * declared.
 */
export interface Local {
  readonly declared: CelType | null | undefined;
  readonly type: CelType;
  readonly size: Size | undefined;
  readonly entries: Estimate["entries"];
}

/** The checker's results for a syntax tree. */
export interface Checked {
  readonly types: ReadonlyMap<Node, CelType>;
  readonly calls: ReadonlyMap<Node, Resolved>;
  /** Selections that form a single name, such as google.protobuf.Duration. */
  readonly names: ReadonlySet<Node>;
  readonly variables: Readonly<Record<string, CelType>>;
  /**
   * The declaration for values that have none of their own (see `select`, `index` and loops.ts).
   */
  readonly root: CelType | undefined;
}

const LIST_COST = 10;
const MAP_COST = 30;
const MESSAGE_COST = 40;

export const estimateCost = (node: Node, checked: Checked): number =>
  new Estimator(checked).estimate(node).cost;

export class Estimator {
  readonly checked: Checked;
  private readonly locals = new Map<string, Local[]>();

  constructor(checked: Checked) {
    this.checked = checked;
  }

  /** Calls `body` with additional variables. */
  within<T>(names: Record<string, Local>, body: () => T): T {
    for (const [name, local] of Object.entries(names)) {
      this.locals.set(name, [...(this.locals.get(name) ?? []), local]);
    }
    try {
      return body();
    } finally {
      for (const name of Object.keys(names)) this.locals.get(name)?.pop();
    }
  }

  getType(node: Node): CelType {
    return this.checked.types.get(node)!;
  }

  estimate(node: Node): Estimate {
    switch (node.kind) {
      case "const":
        return { ...this.newValue(node, 0, sizeOfConstant(node.value)), literal: node.value };
      case "ident":
        return this.named(node, node.name);
      case "select":
        return this.select(node);
      case "test":
        // has(a.b) costs as much as reading a.
        return this.newValue(node, this.estimate(node.operand).cost, ONE);
      case "index":
        return this.index(node);
      case "and":
      case "or":
        return this.newValue(node, this.sum(node.terms), ONE);
      case "conditional":
        return this.conditional(node);
      case "list":
        return this.list(node);
      case "map":
        return this.map(node);
      case "message":
        return this.newValue(
          node,
          plus(this.sum(node.fields.map(({ value }) => value)), MESSAGE_COST),
        );
      case "bind":
        return this.bind(node);
      case "optMap":
        return this.optMap(node);
      case "comprehension":
        return estimateLoop(this, node);
      case "call":
        return estimateCall(this, node);
    }
  }

  /**
   * Returns the estimate for a value that the expression creates. Without a known size, scalars
   * have the size 1, and others an unknown one.
   */
  newValue(node: Node, cost: number, size?: Size, entries?: Estimate["entries"]): Estimate {
    const type = this.getType(node);
    return {
      cost,
      size: size ?? (isScalar(type) ? ONE : UNKNOWN),
      type,
      declared: undefined,
      entries,
    };
  }

  /**
   * Returns the estimate for a value at the end of a path. `declared` is null if the path leads to
   * nothing declared.
   */
  private reached(
    node: Node,
    cost: number,
    declared: CelType | null | undefined,
    known?: Size,
    entries?: Estimate["entries"],
  ): Estimate {
    const type = this.getType(node);
    const size = getVariableSize({ declared, type, size: known, entries });
    return { cost, size, type, declared, entries };
  }

  private sum(nodes: readonly Node[]): number {
    return nodes.reduce((sum, node) => plus(sum, this.estimate(node).cost), 0);
  }

  private named(node: Node, name: string): Estimate {
    const local = this.locals.get(name)?.at(-1);
    if (local) return this.reached(node, 1, local.declared, local.size, local.entries);
    const bare = name.replace(/^\./, "");
    // The name may also refer to a type.
    const { variables, root } = this.checked;
    return this.reached(node, 1, Object.hasOwn(variables, bare) ? variables[bare] : root);
  }

  private select(node: Extract<Node, { kind: "select" }>): Estimate {
    if (this.checked.names.has(node)) return this.named(node, dotted(node));
    const operand = this.estimate(node.operand);
    if (node.optional) return this.newValue(node, plus(operand.cost, 1));
    const known = operand.type.kind === "map" || operand.type.kind === "object";
    const { declared } = operand;
    const cost = plus(operand.cost, known ? 1 : 0);
    // Upstream takes the first step of every path for the root variable. A part of a created value
    // therefore has the root's size.
    if (declared === undefined) return this.reached(node, cost, this.checked.root);
    const entry = declared?.kind === "map" && declared.sizedFields ? declared.value : null;
    const field =
      declared?.kind === "object" ? (declared.field(node.field)?.type ?? null) : declared && entry;
    return this.reached(node, cost, field);
  }

  private index(node: Extract<Node, { kind: "index" }>): Estimate {
    const operand = this.estimate(node.operand);
    const index = this.estimate(node.index);
    const cost = plus(plus(operand.cost, index.cost), 1);
    if (node.optional) return this.newValue(node, cost);
    const { declared, entries } = operand;
    if (declared !== undefined) {
      return this.reached(node, cost, declared && inner(declared), entries?.value);
    }
    // As in `select`, unless the elements' sizes are known. Rules such as
    // self.split('/')[0].split('.') depend on this.
    const element = this.reached(node, cost, this.checked.root);
    return entries && !isScalar(element.type) ? { ...element, size: entries.value } : element;
  }

  private conditional(node: Extract<Node, { kind: "conditional" }>): Estimate {
    const test = this.estimate(node.test);
    const then = this.estimate(node.then);
    const otherwise = this.estimate(node.otherwise);
    const cost = plus(test.cost, Math.max(then.cost, otherwise.cost));
    return this.newValue(
      node,
      cost,
      eitherSize(then.size, otherwise.size),
      eitherEntries(then.entries, otherwise.entries),
    );
  }

  private list(node: Extract<Node, { kind: "list" }>): Estimate {
    const elements = node.elements.map((element) => this.estimate(element.node));
    const cost = elements.reduce((sum, element) => plus(sum, element.cost), LIST_COST);
    return this.newValue(node, cost, exactly(elements.length), {
      key: ONE,
      value: mergeSizes(elements),
    });
  }

  private map(node: Extract<Node, { kind: "map" }>): Estimate {
    const keys = node.entries.map(({ key }) => this.estimate(key));
    const values = node.entries.map(({ value }) => this.estimate(value));
    const cost = [...keys, ...values].reduce((sum, part) => plus(sum, part.cost), MAP_COST);
    return this.newValue(node, cost, exactly(keys.length), {
      key: mergeSizes(keys),
      value: mergeSizes(values),
    });
  }

  /**
   * Estimates a call of cel.bind. cel-go turns the call into a loop without iterations, so it costs
   * as much as an empty list in addition.
   */
  private bind(node: Extract<Node, { kind: "bind" }>): Estimate {
    const { declared, type, size, entries, cost } = this.estimate(node.value);
    return this.within({ [node.name]: { declared, type, size, entries } }, () => {
      const body = this.estimate(node.body);
      return this.newValue(node, plus(plus(LIST_COST, cost), body.cost), body.size, body.entries);
    });
  }

  /**
   * Estimates an optMap call, which costs as much as `target.hasValue() ? optional.of(bound) :
   * optional.none()`, where `bound` is `cel.bind(name, target.value(), body)`.
   */
  private optMap(node: Extract<Node, { kind: "optMap" }>): Estimate {
    const target = this.estimate(node.target);
    const type = target.type.kind === "optional" ? target.type.value : target.type;
    const size = isScalar(type) ? ONE : undefined;
    return this.within(
      { [node.name]: { declared: undefined, type, size, entries: undefined } },
      () => {
        const body = this.estimate(node.body);
        const testCost = plus(target.cost, 1);
        const bound = plus(plus(LIST_COST, testCost), body.cost);
        return this.newValue(node, plus(testCost, plus(bound, node.flat ? 0 : 1)));
      },
    );
  }
}

/** Returns a variable's size. Its declaration takes precedence. */
export const getVariableSize = ({ declared, type, size }: Local): Size =>
  declared ? upTo(declaredMax(declared)) : isScalar(type) ? ONE : (size ?? UNKNOWN);

/** Returns the greatest size of a type's values, or 0 if the type has no limit. */
const declaredMax = (type: CelType): number => ("maxSize" in type ? (type.maxSize ?? 0) : 0);

/** Returns the type of a list's elements or a map's values, or null for other types. */
export function inner(type: CelType): CelType | null {
  if (type.kind === "list") return type.element;
  return type.kind === "map" ? type.value : null;
}

export function isScalar(type: CelType): boolean {
  if (type.kind === "optional") return isScalar(type.value);
  return type.kind === "simple" && !isDyn(type) && SCALARS.has(type.name);
}

const SCALARS = new Set(["bool", "int", "uint", "double", "duration", "timestamp"]);

function sizeOfConstant(value: Value): Size {
  if (typeof value === "string") return exactly([...value].length);
  return value instanceof Uint8Array ? exactly(value.length) : ONE;
}

function eitherEntries(a: Estimate["entries"], b: Estimate["entries"]): Estimate["entries"] {
  return a && b && { key: eitherSize(a.key, b.key), value: eitherSize(a.value, b.value) };
}

const mergeSizes = (parts: readonly Estimate[]): Size =>
  parts.length === 0
    ? upTo(0)
    : parts.map(({ size }) => size).reduce((all, size) => eitherSize(all, size));

const dotted = (node: Node): string =>
  node.kind === "select"
    ? `${dotted(node.operand)}.${node.field}`
    : node.kind === "ident"
      ? node.name
      : "";
