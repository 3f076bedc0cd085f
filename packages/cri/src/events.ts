/**
 * A container lifecycle event. As in CRI, a sandbox counts as a container, and its ID is also its
 * `sandboxId`.
 */
export interface ContainerEvent {
  kind: "created" | "started" | "stopped" | "deleted";
  id: string;
  sandboxId: string;
}

export interface EventListener {
  onEvent(event: ContainerEvent): void;
  /**
   * Called if events may have been dropped. The listener gets no further events and has to
   * resubscribe.
   */
  lost(error: Error): void;
}

/** Broadcasts a runtime handler's container events to all listeners. */
export class ContainerEvents {
  private readonly listeners = new Set<EventListener>();

  /** Returns the unsubscribe function. */
  subscribe(listener: EventListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  emit(kind: ContainerEvent["kind"], id: string, sandboxId: string): void {
    for (const listener of this.listeners) listener.onEvent({ kind, id, sandboxId });
  }

  lost(error: Error): void {
    const listeners = [...this.listeners];
    this.listeners.clear();
    for (const listener of listeners) listener.lost(error);
  }
}
