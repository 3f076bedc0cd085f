apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: logs-unavailable}
spec:
  check:
    run: |
      pod=$(kubectl get pods -n kube-system -l k8s-app=kube-proxy --field-selector spec.nodeName=$worker -o 'jsonpath={.items[0].metadata.name}')
      timeout 10 kubectl logs -n kube-system $pod --tail=1
    en: The logs of pods on {{worker}} can be read
    es: Se pueden leer los logs de los pods de {{worker}}
  tickets:
    - en: "`kubectl logs` and `kubectl exec` fail for the pods on `{{worker}}`, even for administrators. The pods themselves are running."
      es: "`kubectl logs` y `kubectl exec` fallan con los pods de `{{worker}}`, incluso para los administradores. Los pods sí se están ejecutando."
    - en: "The network team needs the log of the kube-proxy pod on `{{worker}}`, but `kubectl logs` only prints an error."
      es: "El equipo de redes necesita el log del pod de kube-proxy de `{{worker}}`, pero `kubectl logs` solo muestra un error."
