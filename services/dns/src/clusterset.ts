import type { ClusterState } from "./cluster-state.ts";
import type { Answer, Question } from "./records.ts";
import { answerZone, type ZoneConfig } from "./zone.ts";

/** The domain of multicluster Services (KEP-1645). */
const DOMAIN = "clusterset.local";

/**
 * Resolves names such as web.default.svc.clusterset.local to the address of the derived Service
 * behind the import. Returns undefined for all other names.
 */
export function answerClusterSet(
  question: Question,
  cluster: ClusterState,
  config: ZoneConfig,
): Answer | undefined {
  const name = question.name.toLowerCase().replace(/\.$/, "");
  if (name !== DOMAIN && !name.endsWith(`.${DOMAIN}`)) return undefined;
  const imported: ClusterState = {
    ...cluster,
    service: cluster.importedService,
    endpoints: () => [],
  };
  return answerZone(question, imported, { ...config, domain: DOMAIN, pods: false });
}
