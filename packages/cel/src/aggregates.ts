/**
 * Compiles literals of lists, maps and messages: determines the types of their contents and handles
 * optional elements.
 */
import type { Node } from "./ast.ts";
import type { Compiled, Compiler } from "./compiler.ts";
import { EvaluationError } from "./errors.ts";
import {
  areAlike,
  assignable,
  type Bindings,
  type CelType,
  createListType,
  createMapType,
  DYN,
  isDyn,
  OPEN,
  typeText,
} from "./types.ts";
import { ArrayList, ConstantList, EntryMap, MessageValue, Optional, type Value } from "./values.ts";

type Constant = Extract<Node, { kind: "const" }>;

const LIST_COST = 10;
const MAP_COST = 30;
const MESSAGE_COST = 40;

/** Returns the type that covers both types, or undefined if there is none. */
export function join(a: CelType, b: CelType): CelType | undefined {
  const bindings: Bindings = new Map();
  const variable: CelType = { kind: "param", name: "A" };
  if (!assignable(variable, a, bindings) || !assignable(variable, b, bindings)) return undefined;
  return bindings.get("A");
}

/**
 * Returns the element type of a literal. If its elements have different types, reports an error or
 * returns DYN.
 */
function commonType(compiler: Compiler, parts: readonly { type: CelType; at: number }[]): CelType {
  let found: CelType = OPEN;
  for (const { type, at } of parts) {
    const joined = join(found, type);
    if (compiler.homogeneous && !(joined && areAlike(found, type))) {
      return compiler.issue(at, `expected type '${typeText(found)}' but found '${typeText(type)}'`)
        .type;
    }
    if (!joined) return DYN;
    found = joined;
  }
  return found;
}

/**
 * Returns the type of an element's value. An optional element is given as an optional, whose inner
 * type counts.
 */
function getValueType(
  compiler: Compiler,
  compiled: Compiled,
  optional: boolean,
  at: number,
): CelType {
  if (!optional) return compiled.type;
  if (compiled.type.kind === "optional") return compiled.type.value;
  if (!isDyn(compiled.type)) {
    compiler.issue(
      at,
      `expected type 'optional_type(${typeText(compiled.type)})' but found '${typeText(compiled.type)}'`,
    );
  }
  return DYN;
}

export function compileList(compiler: Compiler, node: Extract<Node, { kind: "list" }>): Compiled {
  const elements = node.elements.map(({ node: element, optional }) => {
    const compiled = compiler.compile(element);
    return {
      run: compiled.run,
      type: getValueType(compiler, compiled, optional, element.at),
      at: element.at,
      optional,
    };
  });
  const type = createListType(commonType(compiler, elements));

  const constant = node.elements.every(
    (element) => element.node.kind === "const" && !element.optional,
  );
  if (constant) {
    // A list of constants is created only once, and reading it costs nothing (as cel-go folds
    // constants).
    const list = new ConstantList(node.elements.map((element) => (element.node as Constant).value));
    return { type, run: () => list };
  }

  return {
    type,
    run(evaluation) {
      evaluation.charge(LIST_COST + elements.length);
      const values: Value[] = [];
      for (const { run, optional } of elements) {
        const value = unlessAbsent(run(evaluation), optional);
        if (value !== undefined) values.push(value);
      }
      return new ArrayList(values);
    },
  };
}

export function compileMap(compiler: Compiler, node: Extract<Node, { kind: "map" }>): Compiled {
  const entries = node.entries.map(({ key, value, optional }) => {
    const compiledKey = compiler.compile(key);
    const compiledValue = compiler.compile(value);
    return {
      key: { ...compiledKey, at: key.at },
      value: {
        run: compiledValue.run,
        type: getValueType(compiler, compiledValue, optional, value.at),
        at: value.at,
      },
      optional,
    };
  });

  const type = createMapType(
    commonType(
      compiler,
      entries.map(({ key }) => key),
    ),
    commonType(
      compiler,
      entries.map(({ value }) => value),
    ),
  );

  return {
    type,
    run(evaluation) {
      evaluation.charge(MAP_COST + entries.length);
      const map = new EntryMap();
      for (const entry of entries) {
        const key = entry.key.run(evaluation);
        const value = unlessAbsent(entry.value.run(evaluation), entry.optional);
        if (value !== undefined) map.set(key, value);
      }
      return map;
    },
  };
}

export function compileMessage(
  compiler: Compiler,
  node: Extract<Node, { kind: "message" }>,
): Compiled {
  const type = compiler.messages?.(node.name);
  if (!type) {
    return compiler.issue(node.at, `undeclared reference to '${node.name}' (in container '')`);
  }

  const fields = node.fields.map(({ name, at, value, optional }) => {
    const compiled = compiler.compile(value);
    const actual = getValueType(compiler, compiled, optional, value.at);
    const expected = type.field(name)?.type;
    if (!expected) {
      compiler.issue(at, `undefined field '${name}'`);
    } else if (!assignable(expected, actual, new Map())) {
      compiler.issue(
        at,
        `expected type of field '${name}' is '${typeText(expected)}' but provided type is '${typeText(actual)}'`,
      );
    }
    return { name, optional, run: compiled.run };
  });

  return {
    type,
    run(evaluation) {
      evaluation.charge(MESSAGE_COST);
      const message = new MessageValue(type.name);
      for (const { name, optional, run } of fields) {
        const value = unlessAbsent(run(evaluation), optional);
        if (value !== undefined) message.add(name, value);
      }
      return message;
    },
  };
}

function unlessAbsent(value: Value, optional: boolean): Value | undefined {
  if (!optional) return value;
  if (!(value instanceof Optional)) throw new EvaluationError("no such overload");
  return value.value;
}
