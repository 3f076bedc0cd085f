apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: budgets-overlap}
spec:
  level: 2
  symptom: drain-stuck
  touches: [budget]
  break: |
    kubectl create -f - <<EOF
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: $team-default}
    spec: {maxUnavailable: 1, selector: {}}
    EOF
  detect: test "$(field pdb/$team-default '{.spec.selector}' --ignore-not-found)" = "{}"
  claims:
    - says: read the error
      run: shows 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support' try_drain
  solution: kubectl delete pdb $team-default
  shortcuts:
    - {name: delete-budgets, fails: safeguards, run: kubectl delete pdb --all}
  source: {title: "Kubernetes documentation: API-initiated Eviction", url: "https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/"}
  en:
    title: Two PodDisruptionBudgets select the same pods
    hints:
      - Try `kubectl drain NODE --dry-run=server --ignore-daemonsets` on a node with a pod of `{{api}}`, and read the error.
      - Which pods does each PodDisruptionBudget select? One selector is empty.
    explanation: |
      The budget `{{team}}-default` had an empty selector, which matches every pod in the namespace, so the pods of `{{api}}` had two budgets. The Eviction API doesn't support that, and refuses with status 500 even if both would allow the eviction. Delete the extra budget, or narrow its selector.
  es:
    title: Dos PodDisruptionBudgets seleccionan los mismos pods
    hints:
      - Prueba `kubectl drain NODO --dry-run=server --ignore-daemonsets` en un nodo con un pod de `{{api}}`, y lee el error.
      - ¿Qué pods selecciona cada PodDisruptionBudget? Uno de los selectores está vacío.
    explanation: |
      El presupuesto `{{team}}-default` tenía un selector vacío, que abarca todos los pods del namespace, así que los pods de `{{api}}` tenían dos presupuestos. La API de desalojo no lo admite, y responde con el estado 500 aunque ambos permitieran el desalojo. Elimina el presupuesto sobrante o restringe su selector.
