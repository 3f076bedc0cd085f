/**
 * The gate protects a user's data. Before an operation erases any, the gate saves an undo snapshot
 * or refuses the operation, unless the user has passed `--discard`. Start with `gate.ts`;
 * docs/design/snapshots.md has the design.
 */
export { createRefusal, Gate, type Permit, type SaveOptions } from "./gate.ts";
export { describeLosses, getScopeLoss, type Loss, listPendingLosses } from "./loss.ts";
