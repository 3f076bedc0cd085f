/** A failed protocol upgrade. `code` is the HTTP status code. */
export class UpgradeError extends Error {
  override name = "UpgradeError";
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}
