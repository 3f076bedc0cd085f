apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-local-traffic}
spec:
  level: 3
  needs: {workers: 2}
  symptom: checkout-fails
  touches: [service/api, api, web, pod-creation, scheduling]
  break: |
    redeploy $web '{"nodeSelector":{"kubernetes.io/hostname":"'$worker'"}}'
    redeploy $api '{"nodeSelector":{"kubernetes.io/hostname":"'$otherWorker'"}}'
    kubectl patch service $api -p '{"spec":{"internalTrafficPolicy":"Local"}}'
  detect: test "$(field service/$api '{.spec.internalTrafficPolicy}')" = Local
  claims:
    - says: try a pod of `{{api}}` by its address, and then the Service
      run: fetch_from deployment/$web http://$(pod_ip $api):$apiPort/healthz && ! fetch_from deployment/$web http://$api/healthz
    - says: Read all of `kubectl describe service {{api}}`
      run: |
        shows 'Internal Traffic Policy: +Local' kubectl describe service $api
  solution: |
    kubectl patch service $api -p '{"spec":{"internalTrafficPolicy":"Cluster"}}'
  shortcuts:
    - {name: delete-policies, fails: symptoms, run: kubectl delete networkpolicies --all}
  source: {title: "Kubernetes documentation: Service Internal Traffic Policy", url: "https://kubernetes.io/docs/concepts/services-networking/service-traffic-policy/"}
  en:
    title: A Service only routes to pods on the client's own node
    hints:
      - From `{{web}}`, try a pod of `{{api}}` by its address, and then the Service. Which nodes are the pods on?
      - Read all of `kubectl describe service {{api}}`.
    explanation: |
      The Service `{{api}}` had `internalTrafficPolicy: Local`, so kube-proxy only used endpoints on the client's node, and there is no fallback to others. `{{web}}` ran on {{worker}} and `{{api}}` on {{otherWorker}}. The setting is meant for pods that run on every node, such as those of a DaemonSet.
  es:
    title: Un Service solo enruta a los pods del nodo del propio cliente
    hints:
      - Desde `{{web}}`, prueba un pod de `{{api}}` por su dirección, y luego el Service. ¿En qué nodos están los pods?
      - Lee entero `kubectl describe service {{api}}`.
    explanation: |
      El Service `{{api}}` tenía `internalTrafficPolicy: Local`, así que kube-proxy solo usaba los endpoints del nodo del cliente, sin recurrir a otros. `{{web}}` se ejecutaba en {{worker}} y `{{api}}` en {{otherWorker}}. Esta opción está pensada para pods que se ejecutan en todos los nodos, como los de un DaemonSet.
