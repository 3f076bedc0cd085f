export { checkWorkload, type Guarantees, type WorkloadVerdict } from "./check-workload.ts";
export { findDivergence } from "./convergence.ts";
export { checkCounter } from "./counter.ts";
export { OperationGenerator } from "./generator.ts";
export type {
  Anomaly,
  CheckResult,
  ClientOperation,
  History,
  Invocation,
  ModelName,
  Outcome,
  Period,
  Value,
} from "./history.ts";
export { checkQueue } from "./queue.ts";
export { checkRegister, findStaleReads } from "./register.ts";
export { checkSet } from "./set.ts";
export { checkSinglePrimary } from "./single-primary.ts";
