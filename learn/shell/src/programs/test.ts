import { Directory } from "../files.ts";
import type { Process, Program } from "../process.ts";
import { UsageError } from "./options.ts";

const COMPARE: Record<string, (a: string, b: string) => boolean> = {
  "=": (a, b) => a === b,
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  "-eq": (a, b) => Number(a) === Number(b),
  "-ne": (a, b) => Number(a) !== Number(b),
  "-lt": (a, b) => Number(a) < Number(b),
  "-le": (a, b) => Number(a) <= Number(b),
  "-gt": (a, b) => Number(a) > Number(b),
  "-ge": (a, b) => Number(a) >= Number(b),
};

function check(process: Process, operator: string, value: string): boolean {
  const found = () => process.system.files.find(process.path(value));

  switch (operator) {
    case "-n":
      return value !== "";
    case "-z":
      return value === "";
    case "-e":
    case "-r":
    case "-w":
      return found() !== undefined;
    case "-d":
      return found() instanceof Directory;
    case "-f":
    case "-x":
      return found() !== undefined && !(found() instanceof Directory);
    case "-s": {
      const file = found();
      return file !== undefined && (file instanceof Directory || file.text !== "");
    }
    case "-t":
      return false;
    default:
      throw new UsageError(`${operator}: unknown operand`);
  }
}

/** Checks a condition for `if` and `while`. */
export const test: Program = {
  names: ["test", "["],
  run(process) {
    const words = [...process.args];
    if (process.words[0] === "[" && words.pop() !== "]") throw new UsageError("missing ]");

    const parseUnary = (): boolean => {
      if (words[0] === "!" && words.length > 1) {
        words.shift();
        return !parseUnary();
      }
      if (words[0] === "(") {
        words.shift();
        const result = parseOr();
        words.shift();
        return result;
      }

      const compare = COMPARE[words[1] ?? ""];
      const [first = "", second = "", third = ""] = words;
      if (compare) {
        words.splice(0, 3);
        return compare(first, third);
      }
      if (/^-\w$/.test(words[0] ?? "") && words.length > 1) {
        words.splice(0, 2);
        return check(process, first, second);
      }
      return (words.shift() ?? "") !== "";
    };

    const parseAnd = (): boolean => {
      let result = parseUnary();
      while (words[0] === "-a") {
        words.shift();
        result = parseUnary() && result;
      }
      return result;
    };

    const parseOr = (): boolean => {
      let result = parseAnd();
      while (words[0] === "-o") {
        words.shift();
        result = parseAnd() || result;
      }
      return result;
    };

    return parseOr() ? 0 : 1;
  },
};
