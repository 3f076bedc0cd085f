/**
 * A minimal event emitter. It decouples a component from its listeners, which may be created later.
 */
export class Emitter<T = void> {
  private readonly listeners: ((value: T) => void)[] = [];

  subscribe(listener: (value: T) => void): void {
    this.listeners.push(listener);
  }

  send(value: T): void {
    for (const listener of this.listeners) listener(value);
  }
}

/** The events that the kubelet's components exchange. */
export interface Emitters {
  /** The pod with this UID needs a sync. */
  pod: Emitter<string>;
  /**
   * The node's network or devices have changed. All pods need a sync, since some may be waiting for
   * this.
   */
  node: Emitter;
  /** Something else in the node's status has changed. */
  nodeStatus: Emitter;
}

export const createEmitters = (): Emitters => ({
  pod: new Emitter(),
  node: new Emitter(),
  nodeStatus: new Emitter(),
});
