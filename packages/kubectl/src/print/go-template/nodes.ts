/** The nodes of a parsed Go template. `at` is the offset in characters. */

export type Node =
  | { readonly type: "text"; readonly text: string }
  | { readonly type: "print"; readonly pipe: Pipe }
  | Control<"if">
  | Control<"with">
  | Control<"range">
  | {
      readonly type: "template";
      readonly at: number;
      readonly name: string;
      readonly pipe: Pipe | undefined;
    }
  | { readonly type: "break" | "continue" };

interface Control<Type> {
  readonly type: Type;
  readonly pipe: Pipe;
  readonly list: readonly Node[];
  /** The `else` branch. */
  readonly fallback: readonly Node[];
}

/** `$a, $b := first | second` */
export interface Pipe {
  readonly type: "pipe";
  readonly at: number;
  readonly variables: readonly string[];
  /** Whether the variables exist already: `=` instead of `:=`. */
  readonly assigns: boolean;
  readonly commands: readonly Command[];
}

/** A function with its arguments, or a single value. */
export interface Command {
  readonly type: "command";
  readonly at: number;
  readonly words: readonly Operand[];
}

export type Operand =
  | Pipe
  | { readonly type: "dot" | "nil"; readonly at: number }
  | {
      readonly type: "constant";
      readonly at: number;
      readonly text: string;
      readonly value: unknown;
    }
  | { readonly type: "function"; readonly at: number; readonly name: string }
  | { readonly type: "field"; readonly at: number; readonly names: readonly string[] }
  | {
      readonly type: "variable";
      readonly at: number;
      readonly name: string;
      readonly names: readonly string[];
    }
  | {
      readonly type: "chain";
      readonly at: number;
      readonly from: Operand;
      readonly names: readonly string[];
    };

/** A node that an error can refer to. */
export type ErrorNode = Operand | Command | Extract<Node, { type: "template" }>;

/** Formats a node for error messages. */
export function formatNode(node: ErrorNode): string {
  switch (node.type) {
    case "pipe": {
      const variables =
        node.variables.length === 0
          ? ""
          : `${node.variables.join(", ")} ${node.assigns ? "=" : ":="} `;
      return variables + node.commands.map(formatNode).join(" | ");
    }
    case "command":
      return node.words.map(inCommand).join(" ");
    case "dot":
      return ".";
    case "nil":
      return "nil";
    case "constant":
      return node.text;
    case "function":
      return node.name;
    case "field":
      return fields(node.names);
    case "variable":
      return node.name + fields(node.names);
    case "chain":
      return inCommand(node.from) + fields(node.names);
    case "template":
      return `{{template ${JSON.stringify(node.name)}${node.pipe ? ` ${formatNode(node.pipe)}` : ""}}}`;
  }
}

const inCommand = (operand: Operand): string =>
  operand.type === "pipe" ? `(${formatNode(operand)})` : formatNode(operand);
const fields = (names: readonly string[]): string => names.map((name) => `.${name}`).join("");
