export default `
Event: Something that happened to an object.
  eventTime: When it was first seen.
  series: Set if the event repeats.
  reportingController: Reporting controller, as domain/name.
  reportingInstance: Instance of that controller.
  action: The action taken.
  regarding: The affected object.
  related: A secondary object.
  note: Human-readable message.
  type: Normal or Warning.
  deprecatedSource: As in core/v1.
  deprecatedFirstTimestamp: As in core/v1.
  deprecatedLastTimestamp: As in core/v1.
  deprecatedCount: As in core/v1.
EventSeries: A repeating event.
  count: Number of occurrences.
  lastObservedTime: When it last happened.
`;
