/** Says why something in the cluster can't be opened, to the person who tried. */
export class Unreachable extends Error {
  override name = "Unreachable";
  /** The status code for HTTP. */
  readonly code: number;
  /** Commands that help. */
  readonly next: readonly string[];

  constructor(code: number, message: string, next: readonly string[] = [], options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.next = next;
  }

  /** Whether it may pass by itself within seconds, so that browsers should try again. */
  get isPassing(): boolean {
    return this.code === 503;
  }
}
