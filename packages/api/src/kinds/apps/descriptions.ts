export default `
Deployment: Manages replicated pods through ReplicaSets and rolls out changes to their template.
DeploymentSpec: Pod template, replica count and rollout strategy.
  replicas: Desired replica count. Default: 1.
  selector: Label selector for its pods; must match the template. Immutable.
  strategy: How old pods are replaced by new ones.
  paused: Pauses the rollout of template changes.
  progressDeadlineSeconds: Seconds without progress before a rollout is reported as failed. Default: 600.
DeploymentStatus: Rollout status.
  replicas: Number of pods, old and new.
  updatedReplicas: Number of pods with the latest template.
  unavailableReplicas: Number of pods not yet available.
  terminatingReplicas: Number of terminating pods. They do not count in replicas.
DeploymentCondition: A condition: Available, Progressing or ReplicaFailure.
DeploymentStrategy: How old pods are replaced by new ones.
  type: RollingUpdate, or Recreate to terminate all old pods first. Default: RollingUpdate.
  rollingUpdate: Rolling update parameters.
RollingUpdateDeployment: Limits of a rolling update.
  maxUnavailable: Maximum unavailable pods during an update, as a number or percentage. Default: 25%.
  maxSurge: Maximum pods above the desired count, as a number or percentage. Default: 25%.
ReplicaSet: Keeps a number of identical pods running. Usually owned by a Deployment.
ReplicaSetSpec: Pod template and replica count.
  replicas: Desired replica count. Default: 1.
  selector: Label selector for its pods; must match the template. Immutable.
ReplicaSetStatus: Observed replica counts.
  fullyLabeledReplicas: Number of pods with all labels of the template.
  terminatingReplicas: Number of terminating pods. They do not count in replicas.
ReplicaSetCondition: A status condition.
DaemonSet: Runs one pod on each eligible node.
DaemonSetSpec: Pod template and update strategy.
  selector: Label selector for its pods; must match the template. Immutable.
  template: Pod template. Its node selector and affinity select the nodes.
  updateStrategy: How old pods are replaced by new ones.
DaemonSetStatus: Observed counts of nodes.
  currentNumberScheduled: Nodes that should have the pod and do.
  numberMisscheduled: Nodes that have the pod and should not.
  desiredNumberScheduled: Nodes that should have the pod.
  numberReady: Nodes whose pod is ready.
  updatedNumberScheduled: Nodes whose pod has the latest template.
  numberAvailable: Nodes whose pod is available.
  numberUnavailable: Nodes whose pod is missing or not available.
DaemonSetCondition: A status condition.
DaemonSetUpdateStrategy: How old pods are replaced by new ones.
  type: RollingUpdate, or OnDelete to replace a pod only once it has been deleted. Default: RollingUpdate.
  rollingUpdate: Rolling update parameters.
RollingUpdateDaemonSet: Limits of a rolling update.
  maxUnavailable: Maximum unavailable pods during an update, as a number or percentage. Default: 1.
  maxSurge: Maximum nodes that run both the old and the new pod. Default: 0.
StatefulSet: Runs pods with stable identities: each has an ordinal, a fixed name and its own storage.
StatefulSetSpec: Pod template, replica count and storage.
  replicas: Desired replica count. Default: 1.
  selector: Label selector for its pods; must match the template. Immutable.
  template: Pod template. Pods are named <set>-<ordinal>.
  volumeClaimTemplates: Templates for each pod's PVCs, which outlive the pod.
  serviceName: Headless Service that provides the pods' DNS names.
  podManagementPolicy: OrderedReady creates and deletes pods one at a time; Parallel doesn't wait. Default: OrderedReady.
  updateStrategy: How old pods are replaced by new ones.
  persistentVolumeClaimRetentionPolicy: Whether PVCs are retained or deleted.
  ordinals: Numbering of the pods.
StatefulSetOrdinals: Numbering of the pods.
  start: Ordinal of the first pod. Default: 0.
StatefulSetPersistentVolumeClaimRetentionPolicy: Whether PVCs are retained or deleted.
  whenDeleted: When the set is deleted: Retain or Delete. Default: Retain.
  whenScaled: On scale-down: Retain or Delete. Default: Retain.
StatefulSetUpdateStrategy: How old pods are replaced by new ones.
  type: RollingUpdate, or OnDelete to replace a pod only once it has been deleted. Default: RollingUpdate.
  rollingUpdate: Rolling update parameters.
RollingUpdateStatefulSetStrategy: Rolling update parameters.
  partition: Only pods with at least this ordinal are updated. Default: 0.
  maxUnavailable: Maximum unavailable pods during an update.
StatefulSetStatus: Observed state.
  replicas: Number of existing pods.
  currentReplicas: Number of pods at currentRevision.
  updatedReplicas: Number of pods at updateRevision.
  currentRevision: Revision of the pods not yet updated.
  updateRevision: Revision being rolled out.
StatefulSetCondition: A status condition.
ControllerRevision: Snapshot of a workload's template, used for rollbacks.
  data: The recorded state. Immutable.
  revision: Revision number; higher is newer.
`;
