/**
 * A reason for a component to exit that is no bug, such as a lost lease. Nothing catches it, and it
 * is logged without a stack trace, as klog.Fatal does.
 */
export class FatalError extends Error {
  override name = "FatalError";
}
