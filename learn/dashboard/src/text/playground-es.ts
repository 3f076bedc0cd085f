import type { playgroundEn } from "./playground-en.ts";

export const playgroundEs: typeof playgroundEn = {
  title: "Sobre Flotilla",
  about: "Aquí se ejecuta un plano de control real. Los contenedores son simulados.",
  docs: "Documentación",
  install: "Instalar",
  source: "Código fuente",
  conformance: "Conformidad",
  embed: "Insertar",
  openStandalone: "Abrir en una pestaña nueva",
  task: "Tu tarea",
  cannot: "No se puede ejecutar este escenario:",
  link: "Compartir",
  linkHint: "Crea un enlace que abre un clúster nuevo con los mismos objetos y fallos",
  linkAbout:
    "Quien abra este enlace tendrá su propio clúster, con los objetos que has creado y los fallos activos. Los Secrets no se incluyen.",
  question: "Una pregunta para quien lo abra",
  questionExample: "¿Por qué solo se ejecutan dos de los tres pods?",
  make: "Crear el enlace",
  copied: (characters) => `Enlace copiado (${characters.toLocaleString("es")} caracteres).`,
  long: "Muchas aplicaciones truncan los enlaces tan largos. `Guardar en un archivo` no tiene límite de tamaño.",
  inPage: "En una página web o una presentación:",
};
