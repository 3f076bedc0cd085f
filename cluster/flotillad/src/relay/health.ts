/** The settings of both load balancers, with the names that they have in HAProxy. */
export interface BalancerSettings {
  /** The time from the end of a health check to the next one. */
  interMs: number;
  checkTimeoutMs: number;
  /** A server is down after this many consecutive failed checks. */
  fall: number;
  /** A server is up again after this many consecutive successful checks. */
  rise: number;
  /** Whether a connection that one server doesn't accept goes to another. */
  redispatch: boolean;
  /** Whether the connections to an API server that has failed are closed. */
  shutdownSessions: boolean;
}

export const HAPROXY_DEFAULTS: BalancerSettings = {
  interMs: 2000,
  checkTimeoutMs: 2000,
  fall: 3,
  rise: 2,
  redispatch: false,
  shutdownSessions: false,
};

/** Counts the health checks of one server. A new server is up after its first successful one. */
export class Health {
  state: "new" | "up" | "down" = "new";
  /** How many consecutive checks have contradicted `state`. */
  private streak = 0;
  private readonly settings: BalancerSettings;

  constructor(settings: BalancerSettings) {
    this.settings = settings;
  }

  /** Records the result of a check. Returns whether the state has changed. */
  record(passed: boolean): boolean {
    const needed = { new: 1, up: this.settings.fall, down: this.settings.rise }[this.state];
    const confirmsState = this.state === "up" ? passed : !passed;
    this.streak = confirmsState ? 0 : this.streak + 1;
    if (this.streak < needed) return false;

    this.state = passed ? "up" : "down";
    this.streak = 0;
    return true;
  }

  /** Returns whether the server is up, and has also passed its last check. */
  get isPassing(): boolean {
    return this.state === "up" && this.streak === 0;
  }
}
