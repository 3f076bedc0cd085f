/** Formats values as Go's fmt does, for the templates of kubectl. */
import { isObject } from "@flotilla/api";
import { exponentText, floatText, goSource, goText, quote } from "./go-text.ts";
import { type GoNumber, getGoType, toGoNumber } from "./go-values.ts";

/** Works like fmt.Sprint: adds a space between two values if neither is a string. */
export const sprint = (values: readonly unknown[]): string =>
  values
    .map(
      (value, at) =>
        (at > 0 && typeof value !== "string" && typeof values[at - 1] !== "string" ? " " : "") +
        goText(value),
    )
    .join("");

/** "%-8.2f" */
interface Verb {
  readonly letter: string;
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
}

const VERB = /%([-+# 0]*)(?:\[(\d+)\])?(\*|\d+)?(?:\.(\*|\d*))?(?:\[(\d+)\])?(.)?/gsu;

/** Works like fmt.Sprintf. As in Go, format errors appear in the output. */
export function printf(format: string, ...values: unknown[]): string {
  let next = 0;
  let isReordered = false;

  const star = (text: string | undefined): number | undefined => {
    if (text !== "*") return text === undefined ? undefined : Number(text);
    return Number(toGoNumber(values[next++])?.value ?? 0);
  };
  const jump = (position: string | undefined) => {
    if (position === undefined) return;
    next = Number(position) - 1;
    isReordered = true;
  };

  const text = format.replace(
    VERB,
    (
      _,
      flags: string,
      first?: string,
      width?: string,
      precision?: string,
      second?: string,
      letter?: string,
    ) => {
      jump(first);
      const widthValue = star(width) ?? 0;
      const precisionValue = star(precision);
      jump(second);

      if (letter === undefined) return "%!(NOVERB)";
      if (letter === "%") return "%";
      if (next < 0 || next >= values.length) {
        return isReordered ? `%!${letter}(BADINDEX)` : `%!${letter}(MISSING)`;
      }

      const isLeft = flags.includes("-") || widthValue < 0;
      return formatted(
        values[next++],
        {
          letter,
          flags: isLeft ? `-${flags}`.replaceAll("0", "") : flags,
          width: Math.abs(widthValue),
          precision: precisionValue,
        },
        0,
      );
    },
  );

  if (isReordered || next >= values.length) return text;
  const extra = values
    .slice(next)
    .map((value) => (value === null ? "<nil>" : `${getGoType(value)}=${goText(value)}`));
  return `${text}%!(EXTRA ${extra.join(", ")})`;
}

function formatted(value: unknown, verb: Verb, depth: number): string {
  const { letter, flags } = verb;
  if (letter === "T") return padded(value === null ? "<nil>" : getGoType(value), verb);
  if (value === null || value === undefined) {
    return depth > 0 || letter === "v" ? padded("<nil>", verb) : `%!${letter}(<nil>)`;
  }
  if (letter === "v" && flags.includes("#")) return padded(goSource(value), verb);
  if (Array.isArray(value)) {
    return `[${value.map((item) => formatted(item, verb, depth + 1)).join(" ")}]`;
  }
  const number = toGoNumber(value);
  const text = number
    ? numberText(number, verb)
    : typeof value === "string"
      ? stringText(value, verb)
      : undefined;
  if (text !== undefined) return text;
  if (typeof value === "boolean" && /[tv]/.test(letter)) return padded(String(value), verb);
  if (isObject(value) && !number) {
    const members = Object.keys(value).sort();
    return `map[${members.map((key) => `${formatted(key, verb, depth + 1)}:${formatted(value[key], verb, depth + 1)}`).join(" ")}]`;
  }
  return `%!${letter}(${getGoType(value)}=${formatted(value, { ...verb, letter: "v" }, depth)})`;
}

function padded(text: string, { flags, width }: Verb): string {
  const missing = width - [...text].length;
  if (missing <= 0) return text;
  if (flags.includes("-")) return text + " ".repeat(missing);
  if (!flags.includes("0")) return " ".repeat(missing) + text;
  const [sign = ""] = /^[-+ ]/.exec(text) ?? [];
  return sign + "0".repeat(missing) + text.slice(sign.length);
}

function stringText(value: string, verb: Verb): string | undefined {
  const { letter, flags, precision } = verb;
  const text = precision === undefined ? value : [...value].slice(0, precision).join("");
  if (letter === "s" || letter === "v") return padded(text, verb);
  if (letter === "q") {
    return padded(
      flags.includes("#") && !/[`\x00-\x08\x0a-\x1f\x7f]/.test(text) ? `\`${text}\`` : quote(text),
      verb,
    );
  }
  if (letter !== "x" && letter !== "X") return undefined;
  const bytes = [...new TextEncoder().encode(value).slice(0, precision)].map((byte) =>
    byte.toString(16).padStart(2, "0"),
  );
  const hex = (flags.includes("#") ? "0x" : "") + bytes.join(flags.includes(" ") ? " " : "");
  return padded(letter === "X" ? hex.toUpperCase() : hex, verb);
}

type Numeric = Pick<GoNumber, "type"> & { readonly value: number | bigint };

function numberText({ value, type }: Numeric, verb: Verb): string | undefined {
  const text = type === "float64" ? floatIn(Number(value), verb) : integerIn(value, verb);
  if (text === undefined) return undefined;
  const sign = text.startsWith("-")
    ? ""
    : verb.flags.includes("+")
      ? "+"
      : verb.flags.includes(" ")
        ? " "
        : "";
  return padded(/[cqU]/.test(verb.letter) ? text : sign + text, verb);
}

const BASES: Record<string, readonly [base: number, prefix: string]> = {
  b: [2, "0b"],
  d: [10, ""],
  v: [10, ""],
  o: [8, "0"],
  O: [8, ""],
  x: [16, "0x"],
  X: [16, "0X"],
};

function integerIn(
  value: number | bigint,
  { letter, flags, precision = 0 }: Verb,
): string | undefined {
  const char = () => String.fromCodePoint(Number(value));
  if (letter === "c") return char();
  if (letter === "q") {
    return `'${quote(char()).slice(1, -1).replace('\\"', '"').replace("'", "\\'")}'`;
  }
  if (letter === "U") return `U+${value.toString(16).toUpperCase().padStart(4, "0")}`;
  const [base, prefix] = BASES[letter] ?? [];
  if (base === undefined) return undefined;
  const digits = value.toString(base).replace("-", "").padStart(precision, "0");
  const shown =
    (letter === "O" ? "0o" : flags.includes("#") ? prefix : "") +
    (letter === "X" ? digits.toUpperCase() : digits);
  return value < 0 ? `-${shown}` : shown;
}

function floatIn(value: number, { letter, precision }: Verb): string | undefined {
  switch (letter) {
    case "v":
    case "g":
      return floatText(value, precision);
    case "G":
      return floatText(value, precision).toUpperCase();
    case "f":
    case "F":
      return value.toFixed(precision ?? 6);
    case "e":
    case "E": {
      const [digits, power] = value.toExponential(precision ?? 6).split("e");
      return `${digits}${letter}${exponentText(Number(power))}`;
    }
    default:
      return undefined;
  }
}
