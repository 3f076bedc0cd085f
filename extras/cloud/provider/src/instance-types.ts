/** The instance types and their node capacity. */
export const INSTANCE_TYPES: Readonly<Record<string, Record<string, string>>> = {
  small: { cpu: "1", memory: "1Gi" },
  medium: { cpu: "2", memory: "4Gi" },
  large: { cpu: "4", memory: "8Gi" },
  /** All resources of the host. Nodes created by `flotilla up` have this type. */
  host: {},
};
