import type { DrillUpdate } from "@flotilla/exercises/drills";
import type { Consent } from "@flotilla/exercises/drills/view.ts";
import type { Language } from "@flotilla/exercises/labs";
import { LabError } from "../labs/core.ts";
import { MESSAGES, type Messages } from "./messages.ts";

/** An error that the learner can act on, with a localized message. */
export class DrillError extends Error {
  override name = "DrillError";
  private readonly localize: (messages: Messages) => string;

  constructor(localize: (messages: Messages) => string, options?: ErrorOptions) {
    super(localize(MESSAGES.en), options);
    this.localize = localize;
  }

  static formatMessage(error: unknown, language: Language): string {
    return error instanceof DrillError
      ? error.localize(MESSAGES[language])
      : LabError.formatMessage(error, language);
  }
}

/**
 * Thrown when a command may harm the user's own objects. It goes ahead with the consent that it
 * `needs`.
 */
export class ConsentError extends DrillError {
  override name = "ConsentError";
  readonly needs: Consent;

  constructor(needs: Consent, localize: (messages: Messages) => string, options?: ErrorOptions) {
    super(localize, options);
    this.needs = needs;
  }
}

export const describeProblem = (error: unknown, language: Language): DrillUpdate => ({
  problem: DrillError.formatMessage(error, language),
  ...(error instanceof ConsentError && { needs: error.needs }),
});
