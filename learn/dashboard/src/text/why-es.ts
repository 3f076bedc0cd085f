import type { whyEn } from "./why-en.ts";

export const whyEs: typeof whyEn = {
  title: "¿Por qué?",
  cluster: "¿Qué va mal?",
  nothing: "No se encontraron problemas en este objeto, sus condiciones ni sus eventos.",
  healthy: "No se encontraron problemas en los objetos del clúster ni en sus eventos.",
  similarCount: (count) => `(Lo mismo vale para ${count} más.)`,
  owners: "Gestores de campos",
  evidence: { condition: "condición", event: "evento", field: "campo", manager: "gestionado por" },
};
