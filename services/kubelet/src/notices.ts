/** Lets a part tell others that something has happened. The part doesn't know them, and they may be made after it. */
export class Emitter<T = void> {
  private readonly listeners: ((value: T) => void)[] = [];

  subscribe(listener: (value: T) => void): void {
    this.listeners.push(listener);
  }

  send(value: T): void {
    for (const listener of this.listeners) listener(value);
  }
}

/** What the parts of a kubelet tell each other. */
export interface Emitters {
  /** The pod with this uid must be checked again. */
  pod: Emitter<string>;
  /** The node's network or devices have changed. All pods must be checked, since some may have waited for this. */
  node: Emitter;
  /** Something else in the node's status has changed. */
  nodeStatus: Emitter;
}

export const createEmitters = (): Emitters => ({ pod: new Emitter(), node: new Emitter(), nodeStatus: new Emitter() });
