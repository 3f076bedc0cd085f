/** Thrown when the command line is invalid. */
export class UsageError extends Error {
  override name = "UsageError";
}

/** Thrown when a command would give away the causes of the open drill. */
export class DrillLockedError extends Error {
  override name = "DrillLockedError";

  constructor() {
    super(
      "this command is locked until the drill is over; use `flotilla drill hint`, or unlock it with: flotilla drill give-up",
    );
  }
}
