/**
 * Keeps track of the webhooks and policies that have to see an object a second time. When one of
 * them changes the object, the decisions of earlier plugins may be stale. So all mutating plugins
 * run a second time, including those webhooks and policies that saw the object before the change
 * and have the reinvocationPolicy IfNeeded:
 *
 *   round 1   LimitRanger → policy p (IfNeeded) → webhook w adds a container
 *   round 2   LimitRanger fills in its requests → p runs again → w is only called again if it is IfNeeded, too
 */
export class MutationRounds {
  /** The current round: 0 for the first, and 1 for the second. There is never a third one. */
  round = 0;
  /** Whether a webhook or policy has changed the object, so that there will be a second round. */
  again = false;
  private readonly plugins = new Map<string, Reinvocation>();

  /** Returns a plugin's reinvocation state, which persists across rounds. */
  of(plugin: string): Reinvocation {
    let known = this.plugins.get(plugin);
    if (!known) {
      known = new Reinvocation(this);
      this.plugins.set(plugin, known);
    }
    return known;
  }
}

/**
 * Decides which webhooks or policies of one plugin run in the current round, tracking them by ID.
 */
export class Reinvocation {
  private readonly rounds: MutationRounds;
  /** IDs of the webhooks or policies that have run and must be reinvoked if the object changes. */
  private waiting: string[] = [];
  private readonly due = new Set<string>();
  /** The object as this plugin left it in the last round, in JSON. */
  private output = "";

  constructor(rounds: MutationRounds) {
    this.rounds = rounds;
  }

  begin(object: object): void {
    if (this.rounds.round > 0 && this.output !== JSON.stringify(object)) this.markForReinvocation();
  }

  /**
   * Returns whether the webhook or policy has to run in this round. In the first round, all of them
   * do.
   */
  isDue(id: string): boolean {
    return this.rounds.round === 0 || this.due.has(id);
  }

  /** Records that the webhook or policy has run. `policy` is its reinvocationPolicy. */
  done(id: string, changed: boolean, policy: string | undefined): void {
    if (changed) this.repeat();
    if (policy === "IfNeeded") this.waiting.push(id);
  }

  /** Requests a second round for all that have run so far with reinvocationPolicy IfNeeded. */
  repeat(): void {
    this.rounds.again = true;
    this.markForReinvocation();
  }

  end(object: object): void {
    this.output = JSON.stringify(object);
  }

  private markForReinvocation(): void {
    for (const id of this.waiting) this.due.add(id);
  }
}
