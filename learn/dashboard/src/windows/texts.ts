// The strings of the editor and the preview, which are rendered outside the dashboard's component
// tree.

const en = {
  save: "Save and close",
  discard: "Discard changes",
  loading: "Loading the editor…",
  loadFailed: "The editor couldn't be downloaded. Check your connection, and reload the page.",
  keys: "Ctrl+S saves and closes. Tab indents; Esc, then Tab, leaves the text. vi's commands don't apply.",
  preview: "Preview",
  address: "Address",
  reload: "Reload",
  close: "Close the preview",
  connecting: "Connecting…",
  status: (code: number) => `HTTP ${code}. The preview doesn't run scripts or load other files.`,
  unreachable: (problem: string) => `This page can't be reached: ${problem}`,
};

const es: typeof en = {
  save: "Guardar y cerrar",
  discard: "Descartar los cambios",
  loading: "Cargando el editor…",
  loadFailed: "No se pudo descargar el editor. Comprueba tu conexión y recarga la página.",
  keys: "Ctrl+S guarda y cierra. Tab indenta; Esc y luego Tab sale del texto. Los comandos de vi no se aplican.",
  preview: "Vista previa",
  address: "Dirección",
  reload: "Recargar",
  close: "Cerrar la vista previa",
  connecting: "Conectando…",
  status: (code) => `HTTP ${code}. La vista previa no ejecuta scripts ni carga otros archivos.`,
  unreachable: (problem) => `No se puede acceder a esta página: ${problem}`,
};

/** Returns the strings in the dashboard's language. */
export const windowTexts = (): typeof en => (document.documentElement.lang === "es" ? es : en);
