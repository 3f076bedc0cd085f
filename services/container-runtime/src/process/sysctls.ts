import { criErrors } from "@flotilla/cri";

/** The namespaced sysctls. All others would affect the whole node (CVE-2022-0811). */
const NAMESPACED =
  /^(net\.[^/]+|fs\.mqueue\.\w+|kernel\.(msgmax|msgmnb|msgmni|sem|shmall|shmmax|shmmni|shm_rmid_forced))$/;

/**
 * Validates a pod's sysctls.
 * @throws CriError with runc's message if a sysctl isn't namespaced
 */
export function validateSysctls(sysctls: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(sysctls)) {
    if (!NAMESPACED.test(name.replaceAll("/", "."))) {
      throw criErrors.invalid(`sysctl "${name}" is not in a separate kernel namespace`);
    }
  }
}
