/**
 * Tells when a response has been sent, or can't be sent any more. For a watch, only its initial
 * events count.
 */
export class Delivery {
  private isDone = false;
  private listener: (() => void) | undefined;

  /** Sets the only listener. It is called once, immediately if the delivery is done already. */
  onDone(listener: () => void): void {
    if (this.isDone) {
      listener();
    } else {
      this.listener = listener;
    }
  }

  finish(): void {
    const { listener } = this;
    this.isDone = true;
    this.listener = undefined;
    listener?.();
  }
}
