import type { Language } from "@flotilla/labs";
import { MESSAGES, type Messages } from "./words/messages.ts";

/** The learner can do something about it. The message says what, in plain words. */
export class TutorError extends Error {
  override name = "TutorError";
  private readonly tell: (words: Messages) => string;

  /** @param text in all languages, or only in English if it is for authors of labs */
  constructor(text: string | ((words: Messages) => string), options?: ErrorOptions) {
    const tell = typeof text === "string" ? () => text : text;
    super(tell(MESSAGES.en), options);
    this.tell = tell;
  }

  static messageOf(error: unknown, language: Language): string {
    return error instanceof TutorError ? error.tell(MESSAGES[language]) : (error as Error).message;
  }
}
