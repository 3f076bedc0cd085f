/** Executes a Go template. Error messages match those of Go's text/template. */

import { isObject } from "@flotilla/api";
import { zip } from "@flotilla/base";
import { sprint } from "../go-printf.ts";
import { quote } from "../go-text.ts";
import { GoNumber, getGoType, isTrue, toGoNumber } from "../go-values.ts";
import { callFunction } from "./functions.ts";
import {
  type Command,
  type ErrorNode,
  formatNode,
  type Node,
  type Operand,
  type Pipe,
} from "./nodes.ts";
import { NAME, type Template } from "./parse.ts";

/** The maximum depth of template calls. */
const MAX_DEPTH = 100_000;

/** What a part of the template evaluates to. */
export interface Value {
  /** Undefined if the path doesn't exist. */
  readonly data: unknown;
  /**
   * Whether it comes directly from an object or a list. Go then only knows it as an `interface {}`,
   * and errors say so.
   */
  readonly isMember: boolean;
}

const rootValue = (data: unknown): Value => ({ data, isMember: false });
const member = (data: unknown): Value => ({ data, isMember: data !== undefined });

interface Variable {
  readonly name: string;
  value: Value;
}

export interface Printed {
  /** The output up to the error, if there is one. */
  readonly text: string;
  readonly failure?: string;
}

class TemplateError extends Error {
  override name = "TemplateError";
}

/**
 * Runs a template on `root`. If it fails, the result has the output so far and the error message.
 * @param strict whether a missing key is an error
 */
export function executeGoTemplate(template: Template, root: unknown, strict: boolean): Printed {
  const run = new Run(template, strict);
  try {
    run.nodes(template.nodes, rootValue(root), [{ name: "$", value: rootValue(root) }]);
    return { text: run.text };
  } catch (error) {
    if (error instanceof TemplateError) return { text: run.text, failure: error.message };
    // Infinite recursion overflows the stack.
    if (error instanceof RangeError) {
      return {
        text: run.text,
        failure: `template: ${NAME}: exceeded maximum template depth (${MAX_DEPTH})`,
      };
    }
    throw error;
  }
}

class Run {
  text = "";
  private readonly template: Template;
  private readonly strict: boolean;
  /** The name of the executing template. */
  private current = NAME;
  /** The node that errors refer to. */
  private errorNode: ErrorNode | undefined;

  constructor(template: Template, strict: boolean) {
    this.template = template;
    this.strict = strict;
  }

  /**
   * Executes the nodes in order, until one of them breaks or continues a loop.
   * @returns "break" or "continue" to propagate to the enclosing loop
   */
  nodes(
    nodes: readonly Node[],
    dot: Value,
    variables: Variable[],
  ): "break" | "continue" | undefined {
    for (const node of nodes) {
      const jump = this.node(node, dot, variables);
      if (jump) return jump;
    }
    return undefined;
  }

  private node(node: Node, dot: Value, variables: Variable[]): "break" | "continue" | undefined {
    switch (node.type) {
      case "text":
        this.text += node.text;
        return undefined;
      case "print": {
        const { data } = this.pipe(node.pipe, dot, variables);
        if (node.pipe.variables.length === 0) {
          this.text += data === undefined ? "<no value>" : sprint([data]);
        }
        return undefined;
      }
      case "if":
      case "with": {
        const inner = [...variables];
        const value = this.pipe(node.pipe, dot, inner);
        if (isTrue(value.data)) {
          return this.nodes(node.list, node.type === "with" ? value : dot, inner);
        }
        return this.nodes(node.fallback, dot, inner);
      }
      case "range":
        return this.range(node, dot, variables);
      case "template": {
        this.errorNode = node;
        const nodes = this.template.defined.get(node.name);
        if (!nodes) throw this.error(`template ${quote(node.name)} not defined`);
        const value = node.pipe ? this.pipe(node.pipe, dot, variables) : rootValue(undefined);

        const { current } = this;
        this.current = node.name;
        this.nodes(nodes, value, [{ name: "$", value }]);
        this.current = current;
        return undefined;
      }
      default:
        return node.type;
    }
  }

  private range(
    node: Extract<Node, { type: "range" }>,
    dot: Value,
    outer: readonly Variable[],
  ): "break" | "continue" | undefined {
    const { pipe, list, fallback } = node;
    const variables = [...outer];
    const { data } = this.pipe(pipe, dot, variables);
    const entries = this.listEntries(data, pipe.variables.length);
    if (entries.length === 0) return this.nodes(fallback, dot, variables);
    for (const [key, value] of entries) {
      const values = pipe.variables.length > 1 ? [key, value] : [value];
      for (const [name, item] of zip(pipe.variables, values)) this.assign(variables, name, item);
      if (this.nodes(list, value, [...variables]) === "break") break;
    }
    return undefined;
  }

  private listEntries(data: unknown, variables: number): [Value, Value][] {
    if (data === undefined) return [];
    if (Array.isArray(data)) {
      return data.map((item, at) => [rootValue(new GoNumber(at, "int")), member(item)]);
    }
    const number = toGoNumber(data);
    if (number && number.type !== "float64") {
      if (variables > 1) {
        throw this.error(`can't use ${sprint([data])} to iterate over more than one variable`);
      }
      return Array.from({ length: Math.max(0, Number(number.value)) }, (_, at) => [
        rootValue(undefined),
        rootValue(new GoNumber(at, number.type)),
      ]);
    }
    if (!isObject(data) || number) throw this.error(`range can't iterate over ${sprint([data])}`);
    return Object.keys(data)
      .sort()
      .map((key) => [rootValue(key), member(data[key])]);
  }

  private assign(variables: readonly Variable[], name: string, value: Value): void {
    // The parser has checked that it exists.
    variables.findLast((each) => each.name === name)!.value = value;
  }

  private pipe(pipe: Pipe, dot: Value, variables: Variable[]): Value {
    this.errorNode = pipe;
    let last: Value | undefined;
    for (const command of pipe.commands) {
      last = rootValue(this.command(command, dot, variables, last).data ?? undefined);
    }
    for (const name of pipe.variables) {
      if (pipe.assigns) {
        this.assign(variables, name, last!);
      } else {
        variables.push({ name, value: last! });
      }
    }
    return last!;
  }

  /** @param last the result of the command before it, which becomes the last argument */
  private command(
    command: Command,
    dot: Value,
    variables: Variable[],
    last: Value | undefined,
  ): Value {
    // The parser accepts no empty commands.
    const [first, ...rest] = command.words as [Operand, ...Operand[]];
    if (first.type === "function") {
      return this.call(first.name, command, first, rest, dot, variables, last);
    }
    const hasArguments = rest.length > 0 || last !== undefined;
    if (first.type === "nil") {
      this.errorNode = first;
      throw this.error("nil is not a command");
    }
    const names = "names" in first ? first.names : [];
    if (hasArguments && names.length === 0) {
      this.errorNode = first.type === "pipe" ? this.errorNode : first;
      throw this.error(
        `can't give argument to non-function ${first.type === "pipe" ? `(${formatNode(first)})` : formatNode(first)}`,
      );
    }
    return this.operand(first, dot, variables, hasArguments);
  }

  private operand(
    operand: Operand,
    dot: Value,
    variables: Variable[],
    hasArguments = false,
  ): Value {
    if (operand.type === "pipe") return this.pipe(operand, dot, variables);
    this.errorNode = operand;

    switch (operand.type) {
      case "dot":
        return dot;
      case "nil":
        return rootValue(undefined);
      case "constant":
        return rootValue(operand.value);
      case "function":
        return this.call(operand.name, operand, operand, [], dot, variables, undefined);
      case "field":
        return this.fieldChain(operand.names, dot, hasArguments);
      case "variable": {
        const { value } = variables.findLast(({ name }) => name === operand.name)!;
        return this.fieldChain(operand.names, value, hasArguments);
      }
      case "chain": {
        if (operand.from.type === "nil") {
          throw this.error(`indirection through explicit nil in ${formatNode(operand)}`);
        }
        return this.fieldChain(
          operand.names,
          this.operand(operand.from, dot, variables),
          hasArguments,
        );
      }
    }
  }

  private fieldChain(names: readonly string[], from: Value, hasArguments: boolean): Value {
    return names.reduce(
      (value, name, at) => this.field(value, name, hasArguments && at === names.length - 1),
      from,
    );
  }

  private field({ data, isMember }: Value, name: string, hasArguments: boolean): Value {
    if (data === undefined) {
      if (this.strict) throw this.error(`nil data; no entry for key ${quote(name)}`);
      return rootValue(undefined);
    }
    const type = isMember ? "interface {}" : getGoType(data);
    if (data === null) throw this.error(`nil pointer evaluating ${type}.${name}`);
    if (!isObject(data) || data instanceof GoNumber) {
      throw this.error(`can't evaluate field ${name} in type ${type}`);
    }
    if (hasArguments) throw this.error(`${name} is not a method but has arguments`);
    if (Object.hasOwn(data, name)) return member(data[name]);
    if (this.strict) throw this.error(`map has no entry for key ${quote(name)}`);
    return rootValue(undefined);
  }

  private call(
    name: string,
    callNode: ErrorNode,
    word: ErrorNode,
    operands: readonly Operand[],
    dot: Value,
    variables: Variable[],
    last: Value | undefined,
  ): Value {
    this.errorNode = word;
    const given = operands.map((operand) => ({
      text: formatNode(operand),
      isConstant: operand.type === "constant",
      isNil: operand.type === "nil",
      read: () => this.operand(operand, dot, variables),
    }));
    const result = callFunction(name, given, last, {
      error: (message) => this.error(message),
      failed: (message) => {
        this.errorNode = callNode;
        return this.error(`error calling ${name}: ${message}`);
      },
    });
    return result;
  }

  private error(message: string): TemplateError {
    if (!this.errorNode) return new TemplateError(`template: ${this.current}: ${message}`);
    const before = this.template.text.slice(0, this.errorNode.at);
    const lines = before.split("\n");
    const column = new TextEncoder().encode(lines.at(-1)).length;
    return new TemplateError(
      `template: ${NAME}:${lines.length}:${column}: executing ${quote(this.current)} at <${formatNode(this.errorNode)}>: ${message}`,
    );
  }
}
