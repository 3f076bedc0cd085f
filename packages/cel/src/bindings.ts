/** Compiles the macros that give a name to a value: cel.bind, optMap and optFlatMap. */
import type { Node } from "./ast.ts";
import type { Compiled, Compiler } from "./compiler.ts";
import { EvaluationError } from "./errors.ts";
import { createOptionalType, DYN, isDyn, typeText } from "./types.ts";
import { Optional } from "./values.ts";

export function compileBind(compiler: Compiler, node: Extract<Node, { kind: "bind" }>): Compiled {
  const value = compiler.compile(node.value);
  return compiler.within({ [node.name]: value.type }, (slot) => {
    const body = compiler.compile(node.body);
    return {
      type: body.type,
      run(evaluation) {
        evaluation.slots[slot] = value.run(evaluation);
        return body.run(evaluation);
      },
    };
  });
}

export function compileOptMap(
  compiler: Compiler,
  node: Extract<Node, { kind: "optMap" }>,
): Compiled {
  const target = compiler.compile(node.target);
  if (target.type.kind !== "optional" && !isDyn(target.type)) {
    return compiler.issue(
      node.at,
      `expected type 'optional_type(${typeText(target.type)})' but found '${typeText(target.type)}'`,
    );
  }
  const inner = target.type.kind === "optional" ? target.type.value : DYN;
  return compiler.within({ [node.name]: inner }, (slot) => {
    const body = compiler.compile(node.body);
    return {
      type: node.flat ? body.type : createOptionalType(body.type),
      run(evaluation) {
        const value = target.run(evaluation);
        if (!(value instanceof Optional)) throw new EvaluationError("no such overload");
        if (value.value === undefined) return value;
        evaluation.slots[slot] = value.value;
        const result = body.run(evaluation);
        return node.flat ? result : new Optional(result);
      },
    };
  });
}
