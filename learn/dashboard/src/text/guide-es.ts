import type { guideEn } from "./guide-en.ts";

export const guideEs: typeof guideEn = {
  title: "¿Por qué etcd necesita quórum?",
  progress: (step, steps) => `${step} de ${steps}`,
  watch: "Observa los nodos …",
  next: "Siguiente",
  again: "Empezar de nuevo",
  goOn: "Seguir con las prácticas",
  steps: {
    write: {
      title: "Tres nodos, un log de Raft",
      task: () =>
        "En esta pestaña se ejecuta un plano de control de Kubernetes real, con contenedores simulados. Su estado se guarda en etcd, en los nodos cp1, cp2 y cp3. Replican un log con el protocolo Raft: el líder (el de la bandera) envía cada entrada nueva a los seguidores. Una entrada se confirma cuando la ha guardado un **quórum**: dos de los tres.",
      choices: () => ["Iniciar tres servidores web"],
      result: () =>
        "Ahora se ejecutan tres servidores web en los nodos worker. Iniciarlos requirió muchas escrituras en etcd. Cada marca azul es una entrada confirmada, guardada en al menos dos nodos.",
    },
    one: {
      title: "Pierde un nodo",
      task: ({ leader }) => `¿Qué pasa si falla el líder? Apaga ${leader} para comprobarlo.`,
      choices: ({ leader }) => [`Apagar ${leader}`],
      result: (before, { leader, other }) =>
        `${leader} es el nuevo líder. Ganó la elección con **dos de tres votos**: el suyo y el de ${other}. Los dos aún forman quórum, así que el clúster sigue funcionando sin ${before.leader} y no se pierde ningún dato confirmado.`,
    },
    two: {
      title: "Pierde un segundo nodo",
      task: ({ leader, other }) =>
        `Apaga ahora también ${other}, de modo que solo quede ${leader}. Está sano y tiene el log completo. ¿Seguirá aceptando escrituras? Las dos respuestas apagan ${other}.`,
      choices: () => ["Sí, sigue", "No, se detiene"],
      result: ({ leader }, _after, choice) =>
        `${choice === 1 ? "Tenías razón: se" : "Muchos esperan eso, pero se"} detiene. ${leader} pide votos y solo obtiene el suyo: **uno de tres** no es quórum. Sin líder, etcd no acepta escrituras. Los servidores web siguen funcionando, porque no necesitan etcd para atender peticiones. Pero ¿por qué ${leader} no puede continuar solo?`,
    },
    cut: {
      title: "Particiona la red",
      task: ({ isolated }) =>
        `${isolated} no puede saber si los otros nodos están caídos o solo inaccesibles. Prueba una partición de red: todos los nodos vuelven a funcionar, pero ${isolated} no puede comunicarse con los otros dos.`,
      choices: ({ isolated }) => [`Aislar ${isolated}`],
      result: ({ isolated }, { leader, other }) =>
        `El clúster está particionado. ${leader} y ${other} tienen quórum, así que siguen aceptando escrituras. ${isolated} está en minoría y no acepta ninguna. **Si bastara un miembro, los dos lados confirmarían escrituras contradictorias**. Esto se llama split brain.`,
    },
    heal: {
      title: "Repara la red",
      task: ({ isolated }) =>
        `Los otros dos miembros han continuado sin ${isolated}. ¿Qué pasa cuando recupera la conexión?`,
      choices: ({ isolated }) => [`Reconectar ${isolated}`],
      result: ({ isolated }) =>
        `${isolated} se ha puesto al día con el log del líder. ¿Por qué etcd necesita quórum? **Dos quórums siempre comparten al menos un miembro**, así que solo un lado de una partición puede avanzar, y todo quórum incluye un miembro con la última entrada confirmada. Con cinco miembros, el quórum es de tres y pueden fallar dos.`,
    },
  },
};
