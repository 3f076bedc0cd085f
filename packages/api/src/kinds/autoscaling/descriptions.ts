/** Descriptions of the kinds in autoscaling/v1 and v2. */
export default `
HorizontalPodAutoscaler: Scales a workload's replica count to keep metrics near their targets.
HorizontalPodAutoscalerSpec: Scale target, replica bounds and metrics.
  scaleTargetRef: The workload; it must have a scale subresource.
  minReplicas: Minimum replicas. Default: 1.
  maxReplicas: Maximum replicas.
  metrics: Metrics to scale on; the highest replica count wins. Default: 80% CPU utilization.
  behavior: Scale-up and scale-down behavior.
  targetCPUUtilizationPercentage: Target CPU usage, as a percentage of requests.
HorizontalPodAutoscalerStatus: Current metrics and replica counts.
  lastScaleTime: When it last scaled the workload.
  currentReplicas: Current replica count.
  desiredReplicas: Desired number of pods.
  currentMetrics: Latest metric values.
  currentCPUUtilizationPercentage: Current CPU usage, as a percentage of requests.
HorizontalPodAutoscalerCondition: An HPA condition, such as AbleToScale.
HorizontalPodAutoscalerBehavior: Scale-up and scale-down behavior.
  scaleUp: Scale-up rules.
  scaleDown: Scale-down rules.
HPAScalingRules: Rules for one direction.
  stabilizationWindowSeconds: Window of past recommendations that damps flapping.
  selectPolicy: Policy to use: Max, Min, or Disabled to turn this direction off. Default: Max.
  policies: Limit on the change per period.
  tolerance: Deviation from the target that doesn't trigger scaling: 0.1 is 10%. Default: the cluster's setting.
HPAScalingPolicy: Limit on the change per period.
  type: Pods or Percent.
  value: Allowed change.
  periodSeconds: Period in seconds.
CrossVersionObjectReference: An object in the same namespace.
  kind: Kind of the object.
  apiVersion: Group and version of the object.
MetricSpec: A metric to scale on.
  type: Resource, ContainerResource, Pods, Object or External.
  object: A metric of another object.
  pods: A per-pod metric, averaged.
  resource: CPU or memory of the pods.
  containerResource: CPU or memory of one container of the pods.
  external: A metric from outside the cluster.
MetricStatus = MetricSpec: Current value of a metric.
MetricTarget: Target value of a metric.
  type: Utilization, Value or AverageValue.
  value: The value itself.
  averageValue: The average over the pods.
  averageUtilization: Average over the pods, as a percentage of requests.
MetricValueStatus = MetricTarget: Current value of a metric.
MetricIdentifier: Identifies a metric.
  name: The name.
  selector: Metric label selector.
ObjectMetricSource: A metric of another object.
  describedObject: The object.
  target: Target value.
  metric: The metric.
ObjectMetricStatus: Current value of an object metric.
  metric: The metric.
  current: Current value.
  describedObject: The object.
PodsMetricSource = ObjectMetricSource: A per-pod metric.
PodsMetricStatus = ObjectMetricStatus: Current value of a per-pod metric.
ExternalMetricSource = ObjectMetricSource: A metric from outside the cluster.
ExternalMetricStatus = ObjectMetricStatus: Current value of an external metric.
ResourceMetricSource: A resource metric of the pods.
  name: cpu or memory.
  target: Target value.
ResourceMetricStatus: Current resource usage of the pods.
  name: cpu or memory.
  current: Current value.
ContainerResourceMetricSource = ResourceMetricSource: A resource metric of one container in each pod.
  container: Name of the container.
ContainerResourceMetricStatus = ResourceMetricStatus: Current resource usage of one container in each pod.
  container: Name of the container.
Scale: The scale subresource: a workload's replica count.
ScaleSpec: Desired replica count.
ScaleStatus: Observed replica count.
  selector: Serialized pod selector.
`;
