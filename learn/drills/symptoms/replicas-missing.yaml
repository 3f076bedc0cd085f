apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: replicas-missing}
spec:
  check: {run: rolled_out deployment/$api 2, en: "{{api}} has two available replicas", es: "{{api}} tiene dos réplicas disponibles"}
  tickets:
    - {en: "Alert: `{{api}}` has had fewer than two available replicas for 15 minutes.", es: "Alerta: `{{api}}` lleva 15 minutos con menos de dos réplicas disponibles."}
    - {en: "The sale starts at noon, and `{{api}}` isn't running with its two replicas.", es: "Las rebajas empiezan a mediodía, y `{{api}}` no está funcionando con sus dos réplicas."}
