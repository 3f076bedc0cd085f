import { CloudFault_Kind, type Fault, ProcessFault_State } from "@flotilla/rpc/control";
import { type FaultContext, type FaultKind, type Injection, NOTHING_HIT, NoTargetError } from "./fault-kind.ts";
import { hitsOf, stop } from "./physical-machine-chaos.ts";
import { forbids, requires } from "./rules.ts";
import { choice, described, object, text } from "./schema.ts";

interface CloudChaos {
  action: "zone-outage" | "throttle" | "stuck-detach";
  zone?: string;
  requestsPerMinute?: number;
  volume?: string;
}

const ZONE = "topology.kubernetes.io/zone";
/** The action to which each field belongs. */
const FIELDS = { zone: "zone-outage", requestsPerMinute: "throttle", volume: "stuck-detach" } as const;

/**
 * Faults of the simulated cloud (`flotilla up --cloud`). This kind is specific to Flotilla: Chaos Mesh only has provider-specific kinds,
 * such as AWSChaos, which need a cloud account.
 */
export const cloudChaos: FaultKind<CloudChaos> = {
  name: "CloudChaos",
  field: "cloudChaos",
  schema: described(
    "Injects a fault into the simulated cloud provider. This kind is specific to Flotilla.",
    object(
      {
        action: described(
          "`zone-outage` powers off all nodes of a zone, `throttle` rate limits the cloud API, and `stuck-detach` keeps volumes attached.",
          choice("zone-outage", "throttle", "stuck-detach"),
        ),
        zone: described("The zone, for `zone-outage`.", text),
        requestsPerMinute: described("The rate limit, for `throttle`.", { type: "integer", minimum: 0 }),
        volume: described("The volume, for `stuck-detach`. Defaults to all volumes.", text),
      },
      ["action"],
      [
        requires("zone", "self.action == 'zone-outage'", "for the action zone-outage"),
        requires("requestsPerMinute", "self.action == 'throttle'", "for the action throttle"),
        ...Object.entries(FIELDS).map(([field, action]) => forbids(field, `self.action != '${action}'`, "does not apply to this action")),
      ],
    ),
  ),
  isInstant: () => false,
  injections(spec, context) {
    if (spec.action === "zone-outage") return zoneOutage(spec.zone!, context);
    const isThrottled = spec.action === "throttle";
    const value = {
      kind: isThrottled ? CloudFault_Kind.THROTTLED : CloudFault_Kind.STUCK_DETACH,
      requestsPerMinute: spec.requestsPerMinute ?? 0,
      volume: spec.volume ?? "",
    };
    const fault: Fault = { kind: { $case: "cloud", value } };
    return [{ id: "cloud", what: isThrottled ? "cloud API" : "cloud volumes", hits: NOTHING_HIT, kind: "sustained", fault }];
  },
};

/** Powers off all nodes of a zone at once. */
function zoneOutage(zone: string, context: FaultContext): Injection[] {
  const zoneOf = new Map(context.nodes.map(({ metadata }) => [metadata.name, metadata.labels?.[ZONE]]));
  const found = context.nodeStatuses.filter(({ name, state }) => zoneOf.get(name) === zone && state === "running");
  if (found.length === 0) {
    const zones = [...new Set(zoneOf.values())].filter((each) => each !== undefined).sort();
    throw new NoTargetError(
      `no node is running in zone "${zone}"; ${zones.length > 0 ? `available zones: ${zones.join(", ")}` : "no node has a zone"}`,
    );
  }
  return found.map(
    (node): Injection => ({
      id: node.name,
      what: `${node.name} in ${zone}`,
      hits: hitsOf(node, context),
      kind: "sustained",
      fault: stop(node.name, ProcessFault_State.DOWN),
    }),
  );
}
