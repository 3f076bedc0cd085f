import type { workloadsEn } from "./workloads-en.ts";

export const workloadsEs: typeof workloadsEn = {
  title: "Cargas de trabajo y Services",
  about: "Cada carga con sus pods, sus Services y → a quién llama. Haz clic para ver sus objetos.",
  userNamespaces: "Todos salvo kube-*",
  none: "Aquí no hay cargas de trabajo. Crea una y observa cómo arrancan sus pods.",
  ready: (ready, desired) => `${ready}/${desired} listos`,
  completed: (completed, desired) => `${completed}/${desired} completados`,
  revision: (revision) => `revisión ${revision}`,
  restarts: (count) => (count === 1 ? "1 reinicio" : `${count} reinicios`),
  noWorkload: (namespace) => `Sin carga de trabajo · ${namespace}`,
  noPods: (namespace) => `Ningún pod de ${namespace} es un endpoint de este Service.`,
  failing: "(falla)",
  headless: "headless",
  morePods: (count) => `y ${count.toLocaleString("es")} más`,
  notReady: "no está listo",
  endpoint: "endpoint",
  endpoints: (count) =>
    count === 0 ? "sin endpoints" : count === 1 ? "1 endpoint" : `${count} endpoints`,
  rate: (perSecond) =>
    `${perSecond.toLocaleString("es", { maximumFractionDigits: perSecond < 10 ? 1 : 0 })} conex./s`,
  follow: "Seguir el último cambio",
  followHint:
    "Repite, de componente en componente, la última petición que cambió esta carga de trabajo",
  causality:
    "Las líneas muestran causa y efecto, no llamadas. Los componentes solo observan y escriben la API, y solo su servidor habla con etcd.",
  back: "Volver a las cargas",
  steps: {
    received: ({ node, request }) =>
      `El servidor de la API de ${node} recibe la petición ${request.verb} de ${request.client}. La autentica, la autoriza y ejecuta la admisión y la validación.`,
    written: ({ name, request }) =>
      `etcd confirma ${name} y el servidor de la API responde con el estado ${request.code}. Para ${request.client}, eso es todo. El resto lo hacen componentes que observan la API.`,
    "replicaset-created": ({ name }) =>
      `El controlador de Deployments no encuentra un ReplicaSet para esta plantilla de pod, así que crea ${name}.`,
    "replicaset-scaled": ({ name }) =>
      `El controlador de Deployments cambia el número de réplicas del ReplicaSet ${name}.`,
    created: ({ name }) =>
      `Un controlador cuenta menos pods de los deseados y crea el pod ${name}. Por ahora es solo un objeto sin nodo.`,
    scheduled: ({ name, node }) =>
      `El planificador ve un pod sin nodo. Filtra y puntúa los nodos, y asigna ${name} a ${node}.`,
    "image-pulled": ({ name }) =>
      `El kubelet ve que ${name} está asignado a su nodo. Su runtime de contenedores descarga la imagen, salvo que el nodo ya la tenga.`,
    "container-started": ({ name }) =>
      `El runtime arranca el contenedor de ${name}, y el kubelet lo refleja en el estado del pod.`,
    ready: ({ name }) =>
      `El kubelet marca ${name} como listo: sus contenedores se ejecutan y superan sus sondas de readiness, si las tienen.`,
    endpoint: ({ name }) =>
      `El controlador de EndpointSlices añade el pod a los endpoints del Service ${name}. Ahora kube-proxy puede enviarle tráfico.`,
    deleted: ({ name }) =>
      `El pod ${name} ya no hace falta. Cuando su kubelet ha detenido sus contenedores, se elimina de la API.`,
  },
};
