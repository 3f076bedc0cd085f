import type { ResourceDefinition, Service } from "@flotilla/api";

/**
 * Lets the API warn about SCTP ports of Services, since Flotilla's kube-proxy can't forward them.
 * They are not rejected, because another kube-proxy may run in the cluster. Returns all other
 * definitions unchanged.
 */
export function withSctpWarning(definition: ResourceDefinition): ResourceDefinition {
  if (definition.group !== "" || definition.resource !== "services") return definition;
  const { strategy } = definition;
  return {
    ...definition,
    strategy: {
      ...strategy,
      warnings: (service: Service, old?: Service) => [
        ...(strategy.warnings?.(service, old) ?? []),
        ...warningsFor(service),
      ],
    },
  };
}

const warningsFor = ({ spec }: Service): string[] =>
  (spec?.ports ?? [])
    .map(({ protocol }, index) =>
      protocol === "SCTP"
        ? `spec.ports[${index}].protocol: Flotilla's kube-proxy forwards TCP and UDP, but not SCTP`
        : undefined,
    )
    .filter((warning) => warning !== undefined);
