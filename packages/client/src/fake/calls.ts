/** One call that the code under test has made. */
export interface FakeAction {
  verb: "get" | "list" | "watch" | "create" | "update" | "patch" | "delete" | "deletecollection";
  resource: string;
  subresource?: string;
  namespace?: string;
  name?: string;
  /** The object, patch or delete options that were sent. */
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  body?: any;
}

/**
 * Intercepts a call before it is executed. It can throw an error to make the call fail, return an
 * object as the result, or return undefined to let the call proceed.
 */
export type Reactor = (action: FakeAction) => unknown;

/** Records the calls of the code under test and runs the reactors. */
export class Calls {
  readonly actions: FakeAction[] = [];
  private readonly reactors: { verb: string; resource: string; fn: Reactor }[] = [];

  react(verb: string, resource: string, fn: Reactor): () => void {
    const entry = { verb, resource, fn };
    this.reactors.unshift(entry);
    return () => {
      const at = this.reactors.indexOf(entry);
      if (at >= 0) this.reactors.splice(at, 1);
    };
  }

  /** Records an action and returns the response of the first reactor that handles it. */
  record(action: FakeAction): { response: unknown } {
    this.actions.push(action);
    for (const { verb, resource, fn } of this.reactors) {
      if (
        (verb !== "*" && verb !== action.verb) ||
        (resource !== "*" && resource !== action.resource)
      ) {
        continue;
      }
      const response = fn(action);
      if (response !== undefined) return { response };
    }
    return { response: undefined };
  }
}
