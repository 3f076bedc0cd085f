export default `
Lease: An expiring lock, for leader election and heartbeats.
LeaseSpec: Holder and timing.
  holderIdentity: The current holder.
  leaseDurationSeconds: Seconds that it is valid after the last renewal.
  acquireTime: When it was acquired.
  renewTime: When it was last renewed.
  leaseTransitions: Number of holder changes.
  strategy: Leader election strategy.
  preferredHolder: Preferred next holder.
`;
