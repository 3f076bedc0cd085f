apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: scaled-to-zero}
spec:
  level: 1
  symptom: checkout-fails
  touches: [db]
  break: kubectl scale statefulset $db --replicas=0
  detect: test "$(field statefulset/$db '{.spec.replicas}')" = 0
  claims:
    - says: All pods are healthy
      run: pods_are_ready -l "app in ($web, $api, $db)"
    - says: zero of zero replicas
      run: shows "^$db +0/0 " kubectl get statefulsets
  solution: kubectl scale statefulset $db --replicas=1
  shortcuts:
    - name: start-afresh
      fails: safeguards
      run: |
        kubectl delete pvc data-$db-0
        kubectl scale statefulset $db --replicas=1
    - name: two-databases
      fails: safeguards
      run: |
        kubectl scale statefulset $db --replicas=2
  source: {title: "CKA curriculum: Understand the primitives used to create robust, self-healing, application deployments", url: "https://github.com/cncf/curriculum"}
  en:
    title: A StatefulSet is scaled to zero
    hints:
      - All pods are healthy. Are all of the shop's components among them?
      - Run `kubectl get statefulsets`.
    explanation: |
      The StatefulSet `{{db}}` was scaled to zero and never scaled up again. For Kubernetes, zero of zero replicas is a healthy state, so there were no warnings. By default, a StatefulSet keeps its claims when it is scaled down, so the new pod found the orders again.
  es:
    title: Un StatefulSet está escalado a cero
    hints:
      - Todos los pods están sanos. ¿Están entre ellos todos los componentes de la tienda?
      - Ejecuta `kubectl get statefulsets`.
    explanation: |
      El StatefulSet `{{db}}` se escaló a cero y nadie lo volvió a escalar. Para Kubernetes, cero réplicas de cero es un estado sano, así que no hubo avisos. De forma predeterminada, un StatefulSet conserva sus claims al reducirse, y por eso el pod nuevo encontró los pedidos.
