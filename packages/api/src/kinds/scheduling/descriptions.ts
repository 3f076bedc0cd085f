export default `
PriorityClass: A named pod priority.
  value: The priority; higher is scheduled first. Immutable.
  globalDefault: Whether it applies to pods without a PriorityClass.
  description: When to use this class.
  preemptionPolicy: Whether its pods can preempt others: PreemptLowerPriority or Never.
`;
