/**
 * The allocator sets this finalizer, so that the claim exists until its devices are deallocated.
 */
export const CLAIM_PROTECTION = "resource.kubernetes.io/delete-protection";
