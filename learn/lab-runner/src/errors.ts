import type { Language } from "@flotilla/labs";
import { MESSAGES, type Messages } from "./words/messages.ts";

/** An error that the learner can act on, with a localized message. */
export class TutorError extends Error {
  override name = "TutorError";
  private readonly tell: (words: Messages) => string;

  /** @param text selects a localized message; a plain English string for errors aimed at lab authors */
  constructor(text: string | ((words: Messages) => string), options?: ErrorOptions) {
    const tell = typeof text === "string" ? () => text : text;
    super(tell(MESSAGES.en), options);
    this.tell = tell;
  }

  static messageOf(error: unknown, language: Language): string {
    return error instanceof TutorError ? error.tell(MESSAGES[language]) : (error as Error).message;
  }
}
