apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: drain-stuck}
spec:
  # A pending pod can always be evicted, so the node must have one that runs.
  check:
    run: |
      node=$(kubectl get pods -l app=$api --field-selector status.phase=Running -o 'jsonpath={.items[0].spec.nodeName}')
      kubectl drain $node --pod-selector=app=$api --dry-run=server --timeout=2s
    en: A pod of {{api}} can be evicted
    es: Se puede desalojar un pod de {{api}}
  tickets:
    - en: "Last night's node upgrade was aborted, because `kubectl drain` couldn't evict the pods of `{{api}}`. Make sure that it can tonight. You can try it with `--dry-run=server`."
      es: "La actualización de nodos de anoche se canceló, porque `kubectl drain` no pudo desalojar los pods de `{{api}}`. Asegúrate de que esta noche pueda. Puedes probarlo con `--dry-run=server`."
