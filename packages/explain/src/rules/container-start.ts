import { isPodTerminating, type Pod, Pods } from "@flotilla/api";
import { containerStatuses } from "../containers.ts";
import { citeField } from "../evidence.ts";
import type { Finding, Rule, Text } from "../rule.ts";

/** Explanations by the reason of a container's waiting state. */
const REASONS: Record<string, (container: string, image: string) => Text> = {
  ErrImagePull: noImage,
  ImagePullBackOff: noImage,
  RegistryUnavailable: noImage,
  SignatureValidationFailed: noImage,
  ErrImageNeverPull: (name, image) => ({
    en: `Container "${name}" can't start: the node doesn't have the image ${image}, and imagePullPolicy forbids pulling it.`,
    es: `El contenedor "${name}" no puede arrancar: el nodo no tiene la imagen ${image}, e imagePullPolicy prohíbe descargarla.`,
  }),
  InvalidImageName: (name, image) => ({
    en: `Container "${name}" can't start: "${image}" is not a valid image name.`,
    es: `El contenedor "${name}" no puede arrancar: "${image}" no es un nombre de imagen válido.`,
  }),
  CreateContainerConfigError: (name) => ({
    en: `Container "${name}" can't start, because something that its configuration references is missing.`,
    es: `El contenedor "${name}" no puede arrancar, porque falta algo a lo que hace referencia su configuración.`,
  }),
  CreateContainerError: notCreated,
  RunContainerError: notCreated,
};

function noImage(name: string, image: string): Text {
  return {
    en: `Container "${name}" can't start, because its image ${image} can't be pulled.`,
    es: `El contenedor "${name}" no puede arrancar, porque no se puede descargar su imagen ${image}.`,
  };
}

function notCreated(name: string): Text {
  return {
    en: `Container "${name}" can't start: the container runtime rejected it.`,
    es: `El contenedor "${name}" no puede arrancar: el runtime de contenedores lo rechaza.`,
  };
}

/** Explains why a container has never started. */
export const containerStart: Rule<Pod> = {
  about: [Pods],
  reads: [],
  explain(pod) {
    if (isPodTerminating(pod)) return [];
    const findings: Finding[] = [];
    for (const { name, image, state } of containerStatuses(pod)) {
      const { reason = "", message = "" } = state?.waiting ?? {};
      const format = REASONS[reason];
      if (!format) continue;
      const evidence = [
        citeField(
          pod,
          `status.containerStatuses[${name}].state.waiting`,
          [reason, message].filter(Boolean).join(": "),
        ),
      ];
      findings.push({ severity: "problem", text: format(name, image), evidence });
    }
    return findings;
  },
};
