/** The domain of all Services and pods. */
export const DOMAIN = "cluster.local";
/** The address at which pods ask for names. */
export const NAME_SERVER = "10.96.0.10";
