import type { Pod } from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

const HOSTNAME = "kubernetes.io/hostname";

/** Rejects required pod anti-affinity with a topology key other than the hostname. */
export function limitPodHardAntiAffinityTopology(): AdmissionPlugin {
  return {
    name: "LimitPodHardAntiAffinityTopology",
    validate(attributes, object) {
      if (!isPod(attributes) || !object) return;
      const { podAntiAffinity } = (object as Pod).spec?.affinity ?? {};
      const wrong = podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.find(
        ({ topologyKey }) => topologyKey !== HOSTNAME,
      );
      if (!wrong) return;
      const why = `affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey ${wrong.topologyKey} but only key ${HOSTNAME} is allowed`;
      throw forbidden(attributes.definition, attributes.name, why);
    },
  };
}
