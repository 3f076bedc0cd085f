/**
 * Validates PriorityLevelConfigurations (upstream: pkg/apis/flowcontrol/validation,
 * ValidatePriorityLevelConfiguration).
 */
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { validateConditions } from "../conditions.ts";
import { MANDATORY_LEVELS } from "../mandatory.ts";
import type { PriorityLevelConfiguration } from "../types.ts";

type Limited = NonNullable<NonNullable<PriorityLevelConfiguration["spec"]>["limited"]>;

const MAX_QUEUES = 10_000_000;
const MAX_ENTROPY_BITS = 60;
/** Only version v1beta3 had a use for this annotation. */
const PRESERVE_ZERO = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";

export function validatePriorityLevel(
  { metadata, spec, status }: PriorityLevelConfiguration,
  errors: FieldErrors,
): void {
  if (metadata.annotations?.[PRESERVE_ZERO] !== undefined) {
    errors.forbidden("metadata.annotations", `annotation '${PRESERVE_ZERO}' is forbidden`);
  }
  if ((metadata.name === "exempt") !== (spec?.type === "Exempt")) {
    errors.invalid(
      "spec.type",
      spec?.type ?? "",
      "must be 'Exempt' if and only if `name` is 'exempt'",
    );
  }
  if (spec?.type === "Exempt") {
    if (spec.limited) errors.forbidden("spec.limited", "must be nil if the type is not Limited");
    if (spec.exempt) validateShares(spec.exempt, "spec.exempt", errors);
  } else if (spec?.type === "Limited") {
    if (spec.exempt) errors.forbidden("spec.exempt", "must be nil if the type is Limited");
    if (!spec.limited) {
      errors.required("spec.limited", "must not be empty when type is Limited");
    } else {
      validateLimited(spec.limited, errors);
    }
  } else {
    errors.notSupported("spec.type", spec?.type ?? "", ["Exempt", "Limited"]);
  }
  validateMandatory(metadata.name, spec, errors);
  validateConditions(status?.conditions ?? [], errors);
}

/**
 * Checks that a mandatory priority level has its fixed spec. Only the field `exempt` of the level
 * "exempt", which says how much it lends, may differ.
 */
function validateMandatory(
  name: string | undefined,
  spec: PriorityLevelConfiguration["spec"],
  errors: FieldErrors,
): void {
  const fixed = MANDATORY_LEVELS.find((one) => one.metadata.name === name)?.spec;
  if (!fixed) return;
  const isExempt = name === "exempt";
  if (jsonEqual(isExempt ? { ...spec, exempt: fixed.exempt } : spec, fixed)) return;
  errors.invalid(
    "spec",
    spec,
    `spec of '${name}' ${isExempt ? "except the 'spec.exempt' field " : ""}must equal the fixed value`,
  );
}

type Shares = { nominalConcurrencyShares?: number; lendablePercent?: number };

function validateShares(shares: Shares, field: string, errors: FieldErrors): void {
  validateNominal(shares, field, errors);
  validateLendable(shares, field, errors);
}

function validateNominal(
  { nominalConcurrencyShares: nominal = 0 }: Shares,
  field: string,
  errors: FieldErrors,
): void {
  if (nominal < 0) {
    errors.invalid(`${field}.nominalConcurrencyShares`, nominal, "must be a non-negative integer");
  }
}

function validateLendable(
  { lendablePercent: lendable = 0 }: Shares,
  field: string,
  errors: FieldErrors,
): void {
  if (lendable < 0 || lendable > 100) {
    errors.invalid(`${field}.lendablePercent`, lendable, "must be between 0 and 100, inclusive");
  }
}

function validateLimited(limited: Limited, errors: FieldErrors): void {
  validateNominal(limited, "spec.limited", errors);
  validateResponse(limited.limitResponse, errors);
  validateLendable(limited, "spec.limited", errors);
  const borrowing = limited.borrowingLimitPercent;
  if (borrowing !== undefined && borrowing < 0) {
    errors.invalid(
      "spec.limited.borrowingLimitPercent",
      borrowing,
      "if specified, must be a non-negative integer",
    );
  }
}

function validateResponse(response: Limited["limitResponse"], errors: FieldErrors): void {
  const at = "spec.limited.limitResponse";
  const { type, queuing } = response ?? {};
  if (type === "Reject") {
    if (queuing) {
      errors.forbidden(`${at}.queuing`, "must be nil if limited.limitResponse.type is not Limited");
    }
  } else if (type !== "Queue") {
    errors.notSupported(`${at}.type`, type ?? "", ["Queue", "Reject"]);
  } else if (!queuing) {
    errors.required(`${at}.queuing`, "must not be empty if limited.limitResponse.type is Limited");
  } else {
    validateQueuing(queuing, `${at}.queuing`, errors);
  }
}

type Queuing = NonNullable<NonNullable<Limited["limitResponse"]>["queuing"]>;

function validateQueuing(
  { queues = 0, handSize = 0, queueLengthLimit = 0 }: Queuing,
  field: string,
  errors: FieldErrors,
): void {
  if (queueLengthLimit <= 0) {
    errors.invalid(`${field}.queueLengthLimit`, queueLengthLimit, "must be positive");
  }
  if (queues <= 0) {
    errors.invalid(`${field}.queues`, queues, "must be positive");
  } else if (queues > MAX_QUEUES) {
    errors.invalid(`${field}.queues`, queues, `must not be greater than ${MAX_QUEUES}`);
  }
  if (handSize <= 0) {
    errors.invalid(`${field}.handSize`, handSize, "must be positive");
  } else if (handSize > queues) {
    errors.invalid(`${field}.handSize`, handSize, `should not be greater than queues (${queues})`);
  } else {
    const bits = entropyBits(queues, handSize);
    if (bits > MAX_ENTROPY_BITS) {
      const problem = `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${MAX_ENTROPY_BITS}`;
      errors.invalid(`${field}.handSize`, handSize, problem);
    }
  }
}

/**
 * Returns how many bits of a hash are needed to choose `hand` of `deck` queues. Shuffle sharding
 * chooses them by a single hash of 64 bits. If more bits were needed, some queues would never be
 * chosen.
 */
const entropyBits = (deck: number, hand: number): number => Math.ceil(hand * Math.log2(deck));
