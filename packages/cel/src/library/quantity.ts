/** Kubernetes' functions for quantities such as "100m" or "1Gi": comparisons and arithmetic. */
import {
  addQuantity,
  compareQuantity,
  parseQuantity,
  type Quantity,
  QuantityError,
  QuantitySizeError,
  subtractQuantity,
} from "@flotilla/api/quantity.ts";
import { EvaluationError, WorkLimitError } from "../errors.ts";
import { fn, type Library, method } from "../functions.ts";
import { Opaque } from "../values.ts";

const NANO = 1_000_000_000n;
const NAME = "kubernetes.Quantity";

class QuantityValue extends Opaque {
  override readonly typeName = NAME;
  readonly quantity: Quantity;
  constructor(quantity: Quantity) {
    super();
    this.quantity = quantity;
  }
  override equals(other: Opaque): boolean {
    return other instanceof QuantityValue && compareQuantity(this.quantity, other.quantity) === 0;
  }
}

function parse(text: string): Quantity | QuantityError {
  try {
    return parseQuantity(text);
  } catch (error) {
    if (error instanceof QuantitySizeError) {
      throw new WorkLimitError("a quantity has too many digits", { cause: error });
    }
    if (error instanceof QuantityError) return error;
    throw error;
  }
}

/**
 * Returns the value of `quantity(text)`.
 * @throws EvaluationError, WorkLimitError
 */
export function toQuantityValue(text: string): QuantityValue {
  const result = parse(text);
  if (result instanceof QuantityError) throw new EvaluationError(result.message, { cause: result });
  return new QuantityValue(result);
}

const ofInt = (value: bigint): Quantity => ({ nanos: value * NANO, format: "DecimalSI" });
const isInteger = ({ nanos }: Quantity): boolean =>
  nanos % NANO === 0n && nanos / NANO < 2n ** 63n && nanos / NANO >= -(2n ** 63n);

function integer(quantity: Quantity): bigint {
  if (!isInteger(quantity)) throw new EvaluationError("cannot convert value to integer");
  return quantity.nanos / NANO;
}

export const QUANTITIES: Library = [
  fn("quantity", "string -> kubernetes.Quantity", ([text]) => toQuantityValue(text)),
  fn("isQuantity", "string -> bool", ([text]) => !(parse(text) instanceof QuantityError)),
  fn("sign", `${NAME} -> int`, ([{ quantity }]) => BigInt(compareQuantity(quantity, ofInt(0n)))),
  method("isInteger", `${NAME} -> bool`, ([{ quantity }]) => isInteger(quantity)),
  method("asInteger", `${NAME} -> int`, ([{ quantity }]) => integer(quantity)),
  method(
    "asApproximateFloat",
    `${NAME} -> double`,
    ([{ quantity }]) => Number(quantity.nanos) / Number(NANO),
  ),
  method("compareTo", `${NAME}, ${NAME} -> int`, ([a, b]) =>
    BigInt(compareQuantity(a.quantity, b.quantity)),
  ),
  method(
    "isGreaterThan",
    `${NAME}, ${NAME} -> bool`,
    ([a, b]) => compareQuantity(a.quantity, b.quantity) > 0,
  ),
  method(
    "isLessThan",
    `${NAME}, ${NAME} -> bool`,
    ([a, b]) => compareQuantity(a.quantity, b.quantity) < 0,
  ),
  method(
    "add",
    `${NAME}, ${NAME} -> ${NAME}`,
    ([a, b]) => new QuantityValue(addQuantity(a.quantity, b.quantity)),
  ),
  method(
    "add",
    `${NAME}, int -> ${NAME}`,
    ([a, b]) => new QuantityValue(addQuantity(a.quantity, ofInt(b))),
  ),
  method(
    "sub",
    `${NAME}, ${NAME} -> ${NAME}`,
    ([a, b]) => new QuantityValue(subtractQuantity(a.quantity, b.quantity)),
  ),
  method(
    "sub",
    `${NAME}, int -> ${NAME}`,
    ([a, b]) => new QuantityValue(subtractQuantity(a.quantity, ofInt(b))),
  ),
];
