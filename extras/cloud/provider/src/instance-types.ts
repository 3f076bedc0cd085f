/** The sizes of instances, with the resources that their nodes offer. */
export const INSTANCE_TYPES: Readonly<Record<string, Record<string, string>>> = {
  small: { cpu: "1", memory: "1Gi" },
  medium: { cpu: "2", memory: "4Gi" },
  large: { cpu: "4", memory: "8Gi" },
  /** Everything that the computer under the cloud has. The machines of `flotilla up` are of this type. */
  host: {},
};
