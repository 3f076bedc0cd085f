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
 * Intercepts a call before it is executed. It can throw an error to make the call fail, return an object as the result, or return
 * undefined to let the call proceed.
 */
export type Reactor = (action: FakeAction) => unknown;

/** Records the calls of the code under test, and answers some of them as the test wants. */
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

  /** Returns the answer of the first reactor that has one. */
  record(action: FakeAction): { answer: unknown } {
    this.actions.push(action);
    for (const { verb, resource, fn } of this.reactors) {
      if ((verb !== "*" && verb !== action.verb) || (resource !== "*" && resource !== action.resource)) continue;
      const answer = fn(action);
      if (answer !== undefined) return { answer };
    }
    return { answer: undefined };
  }
}
