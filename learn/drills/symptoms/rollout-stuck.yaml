apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: rollout-stuck}
spec:
  # In generation 1, the release hasn't been started yet.
  check:
    run: |
      rolled_out deployment/$api 2 || exit 1
      [ "$(field deployment/$api '{.metadata.generation}')" = 1 ] || [ "$(pod_field deployment/$api 'containers[0].image')" = lab/shop:v2 ]
    en: All replicas of {{api}} run the new release
    es: Todas las réplicas de {{api}} ejecutan la nueva versión
  tickets:
    - {en: "We released `lab/shop:v2` to `{{api}}`, but the rollout doesn't finish. It has to go out today, so don't roll back.", es: "Hemos desplegado `lab/shop:v2` en `{{api}}`, pero el despliegue no termina. Tiene que salir hoy, así que no lo reviertas."}
    - {en: "`kubectl rollout status deployment/{{api}}` never succeeds. The release, `lab/shop:v2`, has a security fix, so staying on v1 is not an option.", es: "`kubectl rollout status deployment/{{api}}` nunca termina bien. La versión, `lab/shop:v2`, corrige un fallo de seguridad, así que seguir con v1 no es una opción."}
