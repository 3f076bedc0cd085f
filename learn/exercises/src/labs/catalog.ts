import type { LabRow } from "./classroom.ts";
import type { Guide } from "./guide.ts";
import type { Lab, Language, Level, Topic } from "./lab.ts";

export const TOPICS: Record<Topic, Record<Language, string>> = {
  basics: { en: "Basics", es: "Fundamentos" },
  applications: { en: "Applications", es: "Aplicaciones" },
  "control-plane": { en: "Control plane and Raft", es: "Plano de control y Raft" },
  etcd: { en: "Operating etcd", es: "Administración de etcd" },
  api: { en: "API server and clients", es: "La API y sus clientes" },
  troubleshooting: { en: "Troubleshooting", es: "Resolución de problemas" },
  installation: { en: "Installation", es: "Instalación" },
  outages: { en: "Real outages", es: "Incidentes reales" },
  other: { en: "Other", es: "Otros" },
};

export const LEVELS: Record<Level, Record<Language, string>> = {
  beginner: { en: "Beginner", es: "Principiante" },
  intermediate: { en: "Intermediate", es: "Intermedio" },
  advanced: { en: "Advanced", es: "Avanzado" },
};

/**
 * Returns a lab's entry in the catalog.
 * @param done how many steps the learner has completed
 */
export const buildLabRow = (
  { number, lab, guide }: { number: string; lab: Lab; guide: Guide },
  done: number,
  language: Language,
): LabRow => ({
  number,
  name: lab.name,
  title: guide.title,
  summary: guide.summary,
  topic: TOPICS[lab.spec.topic][language],
  level: LEVELS[lab.spec.level][language],
  minutes: lab.spec.minutes,
  needs: lab.spec.needs,
  done,
  steps: lab.spec.steps.length,
});

/**
 * Suggests the lab to do next: the first unfinished one after `current`, and at the end of the
 * catalog, one that was skipped.
 * @param labs in the suggested order
 * @param current a lab's name. By default, the last lab in which the learner has made progress,
 *   which is itself suggested if unfinished
 */
export function nextLab(labs: readonly LabRow[], current?: string): LabRow | undefined {
  const start = labs.findLastIndex(({ name, done }) =>
    current === undefined ? done > 0 : name === current,
  );
  const unfinished = labs.filter(({ name, done, steps }) => done < steps && name !== current);
  return unfinished.find((lab) => labs.indexOf(lab) >= start) ?? unfinished[0];
}
