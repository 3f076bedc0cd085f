/** The topics, with their titles. Each is a directory in `drills/causes`. */
export const TOPICS = {
  workloads: { en: "Workloads", es: "Cargas de trabajo" },
  configuration: { en: "Configuration", es: "Configuración" },
  scheduling: { en: "Scheduling and resources", es: "Planificación y recursos" },
  networking: { en: "Services and networking", es: "Services y red" },
  storage: { en: "Storage", es: "Almacenamiento" },
  security: { en: "Security and RBAC", es: "Seguridad y RBAC" },
  api: { en: "Admission and API extensions", es: "Admisión y extensiones de la API" },
  nodes: { en: "Nodes", es: "Nodos" },
  "control-plane": { en: "Control plane", es: "Plano de control" },
  etcd: { en: "etcd", es: "etcd" },
} as const;

export type Topic = keyof typeof TOPICS;

export const isTopic = (name: string): name is Topic => Object.hasOwn(TOPICS, name);
