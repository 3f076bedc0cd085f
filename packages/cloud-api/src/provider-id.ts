/** The name of this cloud in nodes' `spec.providerID`, and of its cloud provider. */
export const PROVIDER = "flotilla";

/**
 * The name of the CSI driver for the cloud's volumes, which StorageClasses use as their
 * provisioner.
 */
export const DISK_DRIVER = "disk.flotilla.dev";

/**
 * Returns the path of a volume's device, relative to the root directory of the node to which it is
 * attached.
 */
export const devicePath = (volume: string): string => `dev/disk/by-id/flotilla-${volume}`;

/** Returns the `spec.providerID` of an instance's node: "flotilla:///eu-1a/i-0f3a9c21". */
export const formatProviderId = ({ zone, id }: { zone: string; id: string }): string =>
  `${PROVIDER}:///${zone}/${id}`;

/** Returns the id of the instance, or undefined if the text belongs to another cloud. */
export const parseInstanceId = (providerID: string | undefined): string | undefined =>
  new RegExp(`^${PROVIDER}:///[^/]+/([^/]+)$`).exec(providerID ?? "")?.[1];
