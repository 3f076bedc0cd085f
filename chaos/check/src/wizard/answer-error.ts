/** Thrown when `flotilla chaos new` can't continue. The message tells the user what to do. */
export class AnswerError extends Error {
  override name = "AnswerError";
}
