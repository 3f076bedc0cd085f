import type { ResourceDefinition } from "@flotilla/api";

/**
 * Notifies listeners, such as open watches, that the definition of a custom kind has changed or was
 * deleted.
 */
export class Retirement {
  private readonly listeners = new Set<() => void>();

  /**
   * Adds the function `onRetired` to a definition, by which others subscribe to this notification.
   */
  of(definition: ResourceDefinition): ResourceDefinition {
    const onRetired = (listener: () => void) => {
      this.listeners.add(listener);
      return () => this.listeners.delete(listener);
    };
    // A copy would build the schemas, which are only built when they are needed.
    Object.assign(definition.custom!, { onRetired });
    return definition;
  }

  retire(): void {
    for (const listener of [...this.listeners]) listener();
    this.listeners.clear();
  }
}
