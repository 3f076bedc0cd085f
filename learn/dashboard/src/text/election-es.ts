import type { RecordStep } from "@flotilla/recording";
import { type electionEn, getRecipients, getUnreached } from "./election-en.ts";

const lost = (step: RecordStep, list: (items: string[]) => string) =>
  getUnreached(step).length > 0 ? ` No llega a ${list(getUnreached(step))}.` : "";

export const electionEs: typeof electionEn = {
  title: "Repetición de una elección de líder de etcd",
  choose: "Elecciones grabadas",
  replay: "Repetir la elección",
  won: (member, term) => `${member} ganó el mandato ${term}`,
  noWinner: "sin ganador",
  none: "No se ha grabado ninguna elección. Mata al líder de etcd para provocar una.",
  noTraces:
    "Ningún miembro ha proporcionado una traza de Raft. El etcd original y los miembros de un clúster de varios hosts no la tienen.",
  waiting: "Esperando la elección. Empieza cuando vence el timeout de elección de un seguidor.",
  undecided: (quorum, voters) =>
    `Nadie ha ganado esta elección por ahora. Un candidato necesita ${quorum} de ${voters} votos.`,
  caption: "Mensajes grabados. Un anillo es un temporizador de elección.",
  roles: { down: "caído", unknown: "sin registros" },
  timer: (elapsed, timeout) => `espera: ${elapsed} de ${timeout} ms`,
  votes: (count, voters) => `${count} de ${voters} votos`,
  preVotes: (count, voters) => `${count} de ${voters} prevotos`,
  votedFor: (member) => `votó a ${member}`,
  messages: {
    contact: "último mensaje",
    heartbeat: "heartbeat",
    "pre-vote": "PreVote",
    "pre-vote-reply": "prevoto concedido",
    vote: "RequestVote",
    "vote-reply": "voto concedido",
    append: "AppendEntries",
    "append-reply": "guardado",
    "timeout-now": "TimeoutNow",
  },
  rejections: {
    "pre-vote-reply": "prevoto denegado",
    "vote-reply": "voto denegado",
    "append-reply": "el log no coincide",
  },
  logs: "Logs de Raft. Cada entrada muestra su mandato y se rellena al confirmarse.",
  index: "índice",
  unrecorded: "no grabado",
  fault: (what) =>
    `${what}. Nadie avisa a los demás miembros: solo pueden notar que dejan de llegar mensajes.`,
  steps: {
    started: ({ record: { member, term } }) =>
      `${member} arranca como seguidor en el mandato ${term}, con el log que tiene en disco.`,
    contact: (step, _, { list }) =>
      `${step.record.leader} es el líder del mandato ${step.record.term}. Cada mensaje suyo reinicia el temporizador de elección de ${list(getRecipients(step))}. Estos son los últimos que llegan.`,
    timeout: ({ record: { member, expiredMs } }, _, { duration }) =>
      `El timeout de elección de ${member}, de ${duration(expiredMs)}, vence sin mensajes de un líder, así que pasa a precandidato. Los timeouts son aleatorios para que un miembro suela adelantarse.`,
    early: ({ record: { member } }) =>
      `${member} pasa a precandidato sin esperar a su timeout de elección. Flotilla usa este atajo en un clúster nuevo y con --failover fast. El etcd original esperaría.`,
    transfer: ({ record: { member, peer, term } }) =>
      `${peer} transfiere el liderazgo a ${member}, que omite el timeout y el prevoto. Pasa a candidato en el mandato ${term}.`,
    "pre-vote": (step, _, { list }) =>
      `${step.record.member} envía un PreVote a ${list(getRecipients(step))}: ¿lo votarían en el mandato ${step.record.term + 1}? Aún no cambia ningún mandato.${lost(step, list)}`,
    "pre-vote-reply": ({ record: { member, peer, message } }) =>
      message?.rejected
        ? `${member} no votaría a ${peer}, porque su propio log o mandato es más reciente.`
        : `${member} votaría a ${peer}: tampoco tiene noticias de un líder, y el log de ${peer} está al menos tan actualizado como el suyo.`,
    ignored: ({ record: { member, peer, leader } }) =>
      `${member} ignora la petición de ${peer}, porque ${leader === member ? "es el líder" : `hace poco tuvo noticias del líder, ${leader}`}.`,
    candidate: ({ record: { member, term }, votes }, voters) =>
      `${votes.length} de ${voters} prevotos son quórum, así que ${member} pasa a candidato. Inicia el mandato ${term} y se vota a sí mismo.`,
    vote: (step, _, { list }) =>
      `${step.record.member} envía RequestVote para el mandato ${step.record.term} a ${list(getRecipients(step))}, con el índice y el mandato de su última entrada.${lost(step, list)}`,
    "vote-reply": ({ record: { member, peer, message, term, vote } }) => {
      if (!message?.rejected) {
        return `${member} pasa al mandato ${term}, guarda su voto en disco y se lo concede a ${peer}. Cada miembro tiene un voto por mandato.`;
      }
      if (vote && vote !== peer) {
        return `${member} rechaza la petición de ${peer}: ya votó ${vote === member ? "por sí mismo" : `a ${vote}`} en el mandato ${term}.`;
      }
      return `${member} rechaza la petición de ${peer}, porque su propio log o mandato es más reciente, o el mandato ya tiene líder.`;
    },
    elected: ({ record: { member, term, last }, votes }, voters) =>
      `${member} tiene ${votes.length} de ${voters} votos y es el líder del mandato ${term}. Añade una entrada vacía en el índice ${last}, porque solo puede confirmar entradas anteriores junto con una de su propio mandato.`,
    append: (step, _, { list }) =>
      `${step.record.member} envía AppendEntries a ${list(getRecipients(step))}. Así replica su log y se anuncia como nuevo líder.${lost(step, list)}`,
    "append-reply": ({ record: { member, peer, message } }) =>
      message?.rejected
        ? `${member} rechaza las entradas, porque su log no coincide con el de ${peer} en el índice ${message.index}. El líder reintentará desde un índice anterior.`
        : `${member} sigue a ${peer}, escribe las entradas en disco y responde que su log coincide hasta el índice ${message?.index}.`,
    committed: ({ record: { member, committed } }) =>
      `Un quórum ha guardado la entrada ${committed}, así que ${member} la confirma junto con todas las anteriores. etcd vuelve a atender lecturas y escrituras.`,
    learned: ({ record: { member, committed } }) =>
      `El siguiente mensaje del líder lleva el índice confirmado, así que ${member} sabe que la entrada ${committed} está confirmada y la aplica.`,
    "no-quorum": ({ record: { member } }) =>
      `${member} lleva un timeout de elección sin noticias de un quórum, así que deja de ser líder.`,
    "stepped-down": ({ record: { member, peer, term } }) =>
      `${member} sabe por ${peer} que ha empezado el mandato ${term}, así que deja de ser líder.`,
    withdrew: ({ record: { member, leader, term } }) =>
      `${member} abandona su candidatura y pasa a seguidor ${leader ? `de ${leader} ` : ""}en el mandato ${term}.`,
  },
};
