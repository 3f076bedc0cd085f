export default `
PodDisruptionBudget: Limits voluntary disruptions, such as evictions, of a set of pods.
PodDisruptionBudgetSpec: Selected pods and required availability.
  minAvailable: Minimum available pods, as a number or percentage.
  selector: Label selector for the pods.
  maxUnavailable: Maximum unavailable pods, as a number or percentage. Excludes minAvailable.
  unhealthyPodEvictionPolicy: When unready pods can be evicted: IfHealthyBudget or AlwaysAllow. Default: IfHealthyBudget.
PodDisruptionBudgetStatus: Observed state of the budget.
  disruptedPods: Eviction times of pods whose deletion has not been observed yet.
  disruptionsAllowed: Evictions currently allowed.
  currentHealthy: Number of healthy pods.
  desiredHealthy: Minimum number of healthy pods.
  expectedPods: Desired number of pods.
Eviction: Evicts a pod, subject to its PodDisruptionBudgets.
  deleteOptions: Options for deleting the pod.
`;
