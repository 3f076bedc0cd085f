/** The domain of all Services and pods. */
export const DOMAIN = "cluster.local";
/** The cluster DNS address. */
export const NAME_SERVER = "10.96.0.10";
