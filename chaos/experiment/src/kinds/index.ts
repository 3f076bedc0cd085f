import { cloudChaos } from "./cloud-chaos.ts";
import { controlPlaneChaos } from "./control-plane-chaos.ts";
import { dnsChaos } from "./dns-chaos.ts";
import type { FaultKind } from "./fault-kind.ts";
import { httpChaos } from "./http-chaos.ts";
import { ioChaos } from "./io-chaos.ts";
import { networkChaos } from "./network-chaos.ts";
import { physicalMachineChaos } from "./physical-machine-chaos.ts";
import { podChaos } from "./pod-chaos.ts";
import { stressChaos } from "./stress-chaos.ts";
import { timeChaos } from "./time-chaos.ts";

/** All kinds of faults. To add one, see docs/guides/development.md. */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export const FAULT_KINDS: readonly FaultKind<any>[] = [
  podChaos,
  networkChaos,
  stressChaos,
  httpChaos,
  dnsChaos,
  ioChaos,
  timeChaos,
  physicalMachineChaos,
  controlPlaneChaos,
  cloudChaos,
];

/**
 * Returns the kind of fault with this name, such as "PodChaos".
 * @throws Error if there is none
 */
export function faultKind(name: string): FaultKind<unknown> {
  const kind = FAULT_KINDS.find((each) => each.name === name);
  if (!kind) throw new Error(`unknown kind of fault "${name}"`);
  return kind;
}
