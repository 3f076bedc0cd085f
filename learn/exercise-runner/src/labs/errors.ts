import type { Language } from "@flotilla/exercises/labs";
import { MESSAGES, type Messages } from "./words/messages.ts";

/** An error that the learner can act on, with a localized message. */
export class LabError extends Error {
  override name = "LabError";
  private readonly localize: (messages: Messages) => string;

  /**
   * @param text selects a localized message; a plain English string for errors aimed at lab authors
   */
  constructor(text: string | ((messages: Messages) => string), options?: ErrorOptions) {
    const localize = typeof text === "string" ? () => text : text;
    super(localize(MESSAGES.en), options);
    this.localize = localize;
  }

  static formatMessage(error: unknown, language: Language): string {
    return error instanceof LabError
      ? error.localize(MESSAGES[language])
      : (error as Error).message;
  }
}
