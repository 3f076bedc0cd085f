export default `
ObjectMeta: Metadata of every stored object: identity, labels, owners and timestamps.
  name: Name of the object, unique in its namespace (or in the cluster) among objects of its kind. Immutable.
  generateName: Name prefix, used if name is unset. The server appends five random characters.
  namespace: Namespace of the object; empty for cluster-scoped kinds. Immutable.
  selfLink: No longer set.
  uid: Unique ID that is never reused. Set by the server.
  resourceVersion: Version of the object, for optimistic concurrency, watches and change detection. Opaque: compare only for equality.
  generation: Incremented whenever the desired state changes.
  creationTimestamp: CreationTimestamp is a timestamp of when the object was created, by the server's clock.
  deletionTimestamp: Deadline of a graceful deletion. Set by the server. The object is removed once it has no finalizers.
  deletionGracePeriodSeconds: Grace period of the deletion, in seconds.
  labels: Key-value pairs that selectors match on.
  annotations: Key-value metadata for tools and users. Selectors ignore it.
  ownerReferences: Owners of this object. It is garbage collected once all are deleted. At most one is the controller.
  finalizers: Keys that block deletion. Each controller removes its own after cleanup.
  managedFields: Field ownership by manager, tracked for server-side apply.
ListMeta: Metadata of a list.
  selfLink: No longer set.
  resourceVersion: resourceVersion of the list, from which a watch can start.
  continue: Token for the next page; empty on the last one.
  remainingItemCount: Number of objects after this page, if known.
  shardInfo: The shard that this list holds, if one was requested.
ShardInfo: A shard of a collection.
  selector: Shard selector of the request.
OwnerReference: An owner, in the same namespace or cluster-scoped.
  kind: Kind of the owner.
  apiVersion: Group and version of the owner.
  name: Name of the owner.
  uid: UID of the owner. An object recreated under the same name doesn't match.
  controller: Whether the owner is this object's controller.
  blockOwnerDeletion: In foreground deletion, the owner is kept until this object is deleted.
ManagedFieldsEntry: The fields that one manager owns through one operation.
  manager: Name of the field manager.
  operation: Apply, or Update for all other writes.
  apiVersion: API version of the field paths.
  time: When the entry was created or last updated.
  fieldsType: Format of the fields: FieldsV1.
  fieldsV1: The set of fields, as nested members "f:name", "k:{keys}" and "v:value".
  subresource: The subresource that was written to, if any.
LabelSelector: Selects objects by label; requirements are ANDed. An empty selector matches everything, a null one nothing.
  matchLabels: Labels that must have exactly these values.
  matchExpressions: Set-based requirements.
LabelSelectorRequirement: A requirement on one label.
  key: The label's key.
  operator: In, NotIn, Exists or DoesNotExist.
FieldSelectorRequirement: A requirement on one field.
  key: The field's path.
Condition: A status condition of an object.
  type: Condition type, in CamelCase or as domain/Name.
  status: True, False or Unknown.
DeleteOptions: Options of a delete request.
  gracePeriodSeconds: Grace period in seconds; 0 deletes immediately. Default: the object's own.
  preconditions: The delete fails unless these are met.
  orphanDependents: Deprecated: use propagationPolicy.
  propagationPolicy: Garbage collection of dependents: Orphan, Background or Foreground.
  dryRun: "All" processes the request without persisting it.
  ignoreStoreReadErrorWithClusterBreakingPotential: Delete the object even if it cannot be read from etcd.
Preconditions: Conditions that the stored object must meet for a write.
  uid: Expected UID.
  resourceVersion: Expected resourceVersion.
Status: The outcome of a request that returns no object.
  status: Success or Failure.
  message: Human-readable message.
  reason: Machine-readable reason, from a fixed set.
  details: Details: affected object, invalid fields, retry delay.
  code: The HTTP status code.
StatusDetails: Details of a Status.
  name: Name of the object.
  group: Group of the object's kind.
  kind: Kind (or resource) of the object.
  uid: UID of the object.
  causes: The individual errors.
  retryAfterSeconds: Seconds to wait before retrying.
StatusCause: One cause of an error.
  reason: Error type, such as FieldValueInvalid.
  message: Human-readable message.
  field: Path of the field in JSON.
Patch: Changes to an object: a JSON patch, a merge patch, a strategic merge patch, or an applied configuration.
TypeMeta: Kind and version of an object.
MicroTime: A timestamp with microsecond precision.
Time: An RFC 3339 timestamp with second precision.
WatchEvent: One change that a watch reports.
  type: ADDED, MODIFIED, DELETED, BOOKMARK or ERROR.
  object: The object's new state (its last state, if deleted), or a Status.
`;
