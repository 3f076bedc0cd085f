import { type DeviceClass, type ResourceClaim, toleratesTaint } from "@flotilla/api";
import { EvaluationError } from "@flotilla/cel";
import { type Compiled, compileDeviceSelector, deviceBindings } from "@flotilla/kube-cel";
import type { PooledDevice } from "./pools.ts";

export type Request = NonNullable<
  NonNullable<ResourceClaim["spec"]["devices"]>["requests"]
>[number];
type Exactly = NonNullable<Request["exactly"]>;

/** One way to satisfy a request: the request itself, or one of its `firstAvailable`. */
export interface Option extends Exactly {
  /** The option's name, as "request" or "request/subrequest". */
  fullName: string;
  /** What messages call the claim to which the request belongs. */
  owner: string;
  deviceClass: DeviceClass;
}

/** Names a claim in messages. The claim for a pod's extended resources has no name yet. */
export const ownerName = ({ metadata }: ResourceClaim): string =>
  `claim ${metadata.namespace}/${metadata.name ?? "<extended-resources>"}`;

/**
 * Returns the ways to satisfy a request in order of preference.
 * @throws Error if a device class doesn't exist
 */
export function listRequestOptions(
  claim: ResourceClaim,
  request: Request,
  findClass: (name: string) => DeviceClass | undefined,
): Option[] {
  const choices = request.exactly
    ? [{ ...request.exactly, fullName: request.name }]
    : (request.firstAvailable ?? []).map((sub) => ({
        ...sub,
        fullName: `${request.name}/${sub.name}`,
      }));
  return choices.map((choice) => {
    const deviceClass = findClass(choice.deviceClassName);
    if (!deviceClass) {
      throw new Error(
        `request ${request.name}: device class ${choice.deviceClassName} does not exist`,
      );
    }
    return { ...choice, deviceClass, owner: ownerName(claim) };
  });
}

/**
 * Returns an error whose message names the claim and the request. For a subrequest it names only
 * that, as upstream does.
 */
export const requestError = ({ owner, fullName }: Option, what: string): Error =>
  new Error(`${owner}, request ${fullName.split("/").at(-1)}: ${what}`);

export const wantsAll = ({ allocationMode }: Option): boolean => allocationMode === "All";

export function toleratesDevice({ tolerations = [] }: Option, { device }: PooledDevice): boolean {
  const taints = (device.taints ?? []).filter(
    ({ effect }) => effect === "NoSchedule" || effect === "NoExecute",
  );
  return taints.every((taint) =>
    tolerations.some((toleration) => toleratesTaint(toleration, taint)),
  );
}

/**
 * Returns whether the selectors of the option and its class accept a device.
 * @throws Error if a selector fails
 */
export const selectsDevice = (
  { deviceClass, selectors, owner }: Option,
  pooled: PooledDevice,
): boolean => isOfClass(pooled, deviceClass) && matches(selectors, pooled, owner);

/**
 * Returns whether a class's selectors accept a device.
 * @throws Error if a selector fails
 */
export const isOfClass = (pooled: PooledDevice, { metadata, spec }: DeviceClass): boolean =>
  matches(spec.selectors, pooled, `class ${metadata.name}`);

const matches = (
  selectors: Option["selectors"],
  { driver, device }: PooledDevice,
  owner: string,
): boolean =>
  (selectors ?? []).every(({ cel }, index) =>
    evaluate(cel?.expression ?? "", driver, device, `${owner}: selector #${index}`),
  );

/**
 * Compiled selectors. There are usually few different ones, and each is used for every device at
 * every attempt.
 */
const programs = new Map<string, Compiled>();
const MAX_PROGRAMS = 500;

function evaluate(
  expression: string,
  driver: string,
  device: PooledDevice["device"],
  where: string,
): boolean {
  let compiled = programs.get(expression);
  if (!compiled) {
    if (programs.size >= MAX_PROGRAMS) programs.clear();
    compiled = compileDeviceSelector(expression);
    programs.set(expression, compiled);
  }
  if ("error" in compiled) throw new Error(`${where}: CEL compile error: ${compiled.error}`);
  try {
    return compiled.program.evaluate(deviceBindings(driver, device)) === true;
  } catch (error) {
    if (error instanceof EvaluationError) {
      throw new Error(`${where}: CEL runtime error: ${error.message}`, { cause: error });
    }
    throw error;
  }
}
