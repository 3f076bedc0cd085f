import { CloudFault_Kind, type Fault } from "@flotilla/rpc/control";
import {
  type FaultContext,
  type FaultKind,
  type Injection,
  NOTHING_HIT,
  NoTargetError,
} from "./fault-kind.ts";
import { shortenList } from "./name-list.ts";
import { powerOff } from "./physical-machine-chaos.ts";
import { allZones, getZones, roleName, runningNodesIn } from "./roles.ts";
import { atMostOne, forbids, requires } from "./rules.ts";
import { choice, object, text, withDescription } from "./schema.ts";

interface CloudChaos {
  action: "zone-outage" | "throttle" | "stuck-detach";
  zone?: string;
  zoneOf?: string;
  requestsPerMinute?: number;
  volume?: string;
}

/** The action to which each field belongs. */
const FIELDS = {
  zone: "zone-outage",
  zoneOf: "zone-outage",
  requestsPerMinute: "throttle",
  volume: "stuck-detach",
} as const;

/**
 * Faults of the simulated cloud (`flotilla up --cloud`). This kind is specific to Flotilla: Chaos
 * Mesh only has provider-specific kinds, such as AWSChaos, which need a cloud account.
 */
export const cloudChaos: FaultKind<CloudChaos> = {
  name: "CloudChaos",
  field: "cloudChaos",
  schema: withDescription(
    "Injects a fault into the simulated cloud provider. This kind is specific to Flotilla.",
    object(
      {
        action: withDescription(
          "`zone-outage` powers off all nodes of a zone, `throttle` rate limits the cloud API, and `stuck-detach` keeps volumes attached.",
          choice("zone-outage", "throttle", "stuck-detach"),
        ),
        zone: withDescription("The zone, for `zone-outage`.", text),
        zoneOf: roleName("Instead of `zone`: the zone of this role's holder."),
        requestsPerMinute: withDescription("The rate limit, for `throttle`.", {
          type: "integer",
          minimum: 0,
        }),
        volume: withDescription("The volume, for `stuck-detach`. Defaults to all volumes.", text),
      },
      ["action"],
      [
        requires(
          "zone",
          "self.action == 'zone-outage' && !has(self.zoneOf)",
          "for the action zone-outage",
        ),
        atMostOne(["zone", "zoneOf"]),
        requires("requestsPerMinute", "self.action == 'throttle'", "for the action throttle"),
        ...Object.entries(FIELDS).map(([field, action]) =>
          forbids(field, `self.action != '${action}'`, "does not apply to this action"),
        ),
      ],
    ),
  ),
  isInstant: () => false,
  injections(spec, context) {
    if (spec.action === "zone-outage") return [zoneOutage(spec, context)];
    const isThrottled = spec.action === "throttle";
    const value = {
      kind: isThrottled ? CloudFault_Kind.THROTTLED : CloudFault_Kind.STUCK_DETACH,
      requestsPerMinute: spec.requestsPerMinute ?? 0,
      volume: spec.volume ?? "",
    };
    const fault: Fault = { kind: { $case: "cloud", value } };
    return [
      {
        id: "cloud",
        what: isThrottled ? "cloud API" : "cloud volumes",
        hits: NOTHING_HIT,
        kind: "sustained",
        fault,
      },
    ];
  },
};

/** Powers off all nodes of a zone at once. */
function zoneOutage({ zone = "", zoneOf }: CloudChaos, context: FaultContext): Injection {
  const zones = zoneOf ? getZones(zoneOf, context) : [zone];
  const found = runningNodesIn(zones, context);
  if (found.length === 0) {
    const all = allZones(context);
    const available = all.length > 0 ? `available zones: ${all.join(", ")}` : "no node has a zone";
    throw new NoTargetError(`no node is running in zone "${zones.join(", ")}"; ${available}`);
  }
  const injection = powerOff(found, context);
  const nodes = shortenList(found).length < found.length ? `${found.length} nodes` : injection.what;
  return { ...injection, what: `${nodes} in ${zones.join(", ")}` };
}
