apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: pipeline-fails}
spec:
  check:
    run: kubectl set env deployment/$api BUILD=next --dry-run=server --as=system:serviceaccount:$namespace:deployer
    en: The pipeline can update {{api}}
    es: El pipeline puede actualizar {{api}}
  tickets:
    - en: "The release pipeline fails in its first step: `kubectl set env deployment/{{api}} BUILD=next --dry-run=server`. It uses the ServiceAccount `deployer`."
      es: "El pipeline de despliegue falla en su primer paso: `kubectl set env deployment/{{api}} BUILD=next --dry-run=server`. Usa la ServiceAccount `deployer`."
