/**
 * Finds the container's ID in the mounts of /etc/hostname, /etc/hosts and /etc/resolv.conf. Docker
 * bind-mounts these files into each container, from a directory named after the container's ID.
 */
const DOCKER_MOUNT = /\/([0-9a-f]{64})\/\S* \/etc\/(?:hostname|hosts|resolv\.conf) /;

/**
 * Returns the ID of the container that flotillad runs in, or undefined if it isn't containerized.
 * @param mounts the content of /proc/self/mountinfo
 */
export const currentContainerId = (mounts: string): string | undefined =>
  DOCKER_MOUNT.exec(mounts)?.[1];
