export default `
CustomResourceDefinition: Adds a custom resource type to the API.
CustomResourceDefinitionSpec: Definition of the resource.
  group: API group.
  names: Resource and kind names.
  scope: Namespaced or Cluster.
  versions: API versions.
  conversion: Conversion between versions.
  preserveUnknownFields: Must be false.
CustomResourceDefinitionNames: Names of a custom resource.
  plural: Lowercase plural, used in URLs.
  singular: Lowercase singular. Default: the lowercased kind.
  shortNames: Short names for kubectl.
  kind: The kind, in CamelCase.
  listKind: Kind of lists. Default: <kind>List.
  categories: Categories for kubectl get, such as all.
CustomResourceDefinitionVersion: A version of a kind.
  name: Its name, such as v1.
  served: Whether it is served.
  storage: Whether this is the storage version. Exactly one is.
  deprecated: Whether requests get a warning.
  deprecationWarning: The warning.
  schema: Validation schema.
  subresources: Enabled subresources.
  additionalPrinterColumns: Extra columns for kubectl get.
  selectableFields: Fields usable in field selectors.
SelectableField: A field for field selectors.
  jsonPath: Path of the field, such as .spec.color.
CustomResourceValidation: Validation schema.
  openAPIV3Schema: The schema.
CustomResourceSubresources: Enabled subresources.
  status: Enables /status. Writes to the main resource then ignore status.
  scale: Enables /scale.
CustomResourceSubresourceStatus: The status subresource; it has no settings.
CustomResourceSubresourceScale: JSON paths for the scale subresource.
  specReplicasPath: Path of the desired replica count.
  statusReplicasPath: Path of the observed replica count.
  labelSelectorPath: Path of the serialized label selector.
CustomResourceColumnDefinition: A column for kubectl get.
  name: Column header.
  type: string, integer, number, boolean or date.
  format: OpenAPI format, such as int32.
  priority: 0 is always shown; higher only with -o wide.
  jsonPath: Path of the value.
CustomResourceConversion: Conversion between versions.
  strategy: None only changes apiVersion; Webhook calls a webhook.
  webhook: The webhook.
WebhookConversion: A conversion webhook.
  clientConfig: Webhook endpoint.
  conversionReviewVersions: Supported ConversionReview versions, preferred first.
CustomResourceDefinitionStatus: Observed state of the CRD.
  acceptedNames: Names that are in use.
  storedVersions: Versions that objects may be stored in.
CustomResourceDefinitionCondition: A CRD condition, such as Established.
ValidationRule: A rule in CEL.
  rule: CEL that is true when the value (self) is valid.
  message: Message if validation fails.
  messageExpression: CEL expression for the message.
  reason: Machine-readable failure reason.
  fieldPath: Field path to report on failure.
  optionalOldSelf: Evaluate even if there is no old value.
ExternalDocumentation: External documentation.
JSONSchemaProps: A JSON schema (the OpenAPI 3.0 dialect of draft 4).
  id: Identifier of the schema.
  $schema: URL of the meta-schema.
  $ref: Not allowed in custom resources.
  type: Type of the value: object, array, string, integer, number or boolean.
  format: Format, such as date-time or int64.
  title: Title.
  default: Default for an unset field.
  maximum: Upper bound.
  exclusiveMaximum: Whether the upper bound is exclusive.
  minimum: Lower bound.
  exclusiveMinimum: Whether the lower bound is exclusive.
  maxLength: Maximum string length.
  minLength: Minimum string length.
  pattern: Regular expression that a string must match.
  maxItems: Maximum array length.
  minItems: Minimum array length.
  uniqueItems: Must be false.
  multipleOf: Numbers must be a multiple of this.
  enum: The values that are allowed.
  maxProperties: Maximum number of properties.
  minProperties: Minimum number of properties.
  required: Required properties.
  items: Schema of a list's items.
  allOf: Schemas that must all match.
  oneOf: Exactly one of these schemas must match.
  anyOf: At least one of these schemas must match.
  not: Schema that must not match.
  properties: Schemas of the properties.
  additionalProperties: Schema of all other properties.
  patternProperties: Not allowed in custom resources.
  dependencies: Not allowed in custom resources.
  additionalItems: Not allowed in custom resources.
  definitions: Not allowed in custom resources.
  externalDocs: External documentation.
  example: An example.
  nullable: Whether null is allowed.
  x-kubernetes-preserve-unknown-fields: Don't prune fields missing from the schema.
  x-kubernetes-embedded-resource: The value is an object with apiVersion, kind and metadata.
  x-kubernetes-int-or-string: The value is an integer or a string.
  x-kubernetes-list-map-keys: Key fields of the items in a list of type map.
  x-kubernetes-list-type: atomic, set or map: how a list is merged.
  x-kubernetes-map-type: granular or atomic: how an object is merged.
  x-kubernetes-validations: Rules in CEL.
`;
