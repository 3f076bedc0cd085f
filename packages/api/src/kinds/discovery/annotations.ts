/**
 * Annotation on Endpoints and EndpointSlices with the time of the change that led to them. Proxies
 * use it to measure how long a change takes to reach them.
 */
export const LAST_CHANGE_TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";
