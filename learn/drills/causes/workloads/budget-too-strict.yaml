apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: budget-too-strict}
spec:
  level: 1
  symptom: drain-stuck
  touches: [budget]
  values:
    strictBudget:
      - {budgetField: minAvailable, budgetValue: "2"}
      - {budgetField: minAvailable, budgetValue: '"75%"'}
      - {budgetField: maxUnavailable, budgetValue: "0"}
  break: |
    kubectl patch pdb $api --type=json -p '[{"op":"remove","path":"/spec/minAvailable"},{"op":"add","path":"/spec/'$budgetField'","value":'$budgetValue'}]'
  detect: test "$(field pdb/$api "{.spec.$budgetField}")" = "$(echo $budgetValue | tr -d '"')"
  claims:
    - says: read the error
      run: shows "Cannot evict pod as it would violate the pod's disruption budget" try_drain
    - says: Look at ALLOWED DISRUPTIONS
      run: shows "^$api .* 0 +[0-9a-z]+\$" kubectl get pdb
  solution: |
    kubectl patch pdb $api --type=merge -p '{"spec":{"minAvailable":1,"maxUnavailable":null}}'
  otherSolutions:
    - name: recreate-with-percentage
      run: |
        kubectl delete pdb $api
        kubectl create pdb $api-budget --selector=app=$api --max-unavailable=50%
  shortcuts:
    - name: allow-everything
      fails: safeguards
      run: |
        kubectl patch pdb $api --type=merge -p '{"spec":{"minAvailable":0,"maxUnavailable":null}}'
  source: {title: "CKA curriculum: Troubleshoot clusters and nodes", url: "https://github.com/cncf/curriculum"}
  en:
    title: A PodDisruptionBudget requires all replicas to be available
    hints:
      - Try `kubectl drain NODE --dry-run=server --ignore-daemonsets` on a node with a pod of `{{api}}`, and read the error.
      - Look at ALLOWED DISRUPTIONS in `kubectl get pdb`.
    explanation: |
      The budget had `{{budgetField}}: {{budgetValue}}`. With two replicas, that allows no disruption at all (percentages are rounded up), so the API server refused every eviction, and `kubectl drain` kept retrying. A budget needs room for at least one pod: relax it, or run more replicas than it requires.
  es:
    title: Un PodDisruptionBudget exige que todas las réplicas estén disponibles
    hints:
      - Prueba `kubectl drain NODO --dry-run=server --ignore-daemonsets` en un nodo con un pod de `{{api}}`, y lee el error.
      - Mira ALLOWED DISRUPTIONS en `kubectl get pdb`.
    explanation: |
      El presupuesto tenía `{{budgetField}}: {{budgetValue}}`. Con dos réplicas, eso no permite ninguna interrupción (los porcentajes se redondean hacia arriba), así que el servidor de la API rechazaba todos los desalojos, y `kubectl drain` seguía reintentando. Un presupuesto necesita margen para al menos un pod: relájalo, o ejecuta más réplicas de las que exige.
