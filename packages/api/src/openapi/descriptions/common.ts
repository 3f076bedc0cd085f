/**
 * Descriptions of fields and types that are the same in several groups. A group's own descriptions
 * take precedence.
 */
export default `
apiVersion: Group and version of the schema that this object follows, such as "apps/v1".
kind: Name of the type that this object is of, in CamelCase. Immutable.
metadata: Object metadata: name, namespace, labels and so on.
items: The objects of the list.
spec: Desired state, which controllers reconcile toward.
status: Last observed state. Written by controllers, not by users.
conditions: Latest observations of the object's state, one of each type.
type: The type.
reason: Machine-readable reason, in CamelCase.
message: Human-readable details.
lastTransitionTime: When the status of the condition last changed.
lastProbeTime: When the condition was last checked.
lastUpdateTime: When the condition was last written.
observedGeneration: The metadata.generation that this status reflects. If it is lower than the object's, the status is stale.
name: Name of this item or of the referenced object.
namespace: Namespace of the referenced object.
uid: UID of the referenced object.
resourceVersion: resourceVersion of the referenced object.
readOnly: Mount read-only. Default: false.
fsType: Filesystem type, such as "ext4" or "xfs". The node must support it.
secretRef: Secret with the credentials.
optional: Whether it may be missing.
apiGroup: API group of the referenced object; empty for the core group.
key: The key, such as a label key.
operator: How key and values relate.
values: Values for the operator: at least one for In and NotIn, none for Exists and DoesNotExist.
value: Value for the key or name.
port: Port number, from 1 to 65535.
protocol: Protocol of the port: TCP, UDP or SCTP. Default: TCP.
path: File or URL path.
hostname: The hostname.
ip: The IP address.
selector: Label selector for its pods.
collisionCount: Number of hash collisions so far, used to generate a unique name.
minReadySeconds: How many seconds a new pod must be ready, without a container crashing, before it counts as available. Default: 0.
revisionHistoryLimit: How many old revisions are kept to roll back to. Default: 10.
replicas: Number of desired pods or, in a status, of existing pods.
readyReplicas: Number of ready pods.
availableReplicas: Number of pods ready for at least minReadySeconds.
template: Pod template.
expirationSeconds: Validity period in seconds.
error: The error, if any.
volumeName: Name of the volume.
volumeID: The provider's volume ID.
partition: Partition to mount; 0 or unset for the whole disk.
capacity: The capacity.
namespaceSelector: Label selector for namespaces; an empty selector matches all.
labelSelector: Label selector for the objects.
groups: Groups of the user.
extra: Additional user attributes, by key.
username: Name of the user.
caBundle: PEM CA bundle that verifies the server's certificate. Default: the system's trusted CAs.
timeoutSeconds: Request timeout in seconds.
description: Human-readable description.
attributes: Additional attributes.
appProtocol: Application protocol, such as "kubernetes.io/h2c" or "https": a hint for proxies and load balancers.
url: The URL.
service: The service to call.
rules: The rules, in order.
subresource: Subresource, such as "status".
expression: Expression in the Common Expression Language (CEL).
WebhookClientConfig: Webhook endpoint: either url or service.
  url: Webhook URL; https only.
  service: A service in the cluster.
ServiceReference: Reference to a Service.
  path: Path to call.
  port: Port of the service. Default: 443.
`;
