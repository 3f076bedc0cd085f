apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: webhook-orphaned}
spec:
  level: 2
  layer: cluster
  symptom: replicas-missing
  touches: [api, pod-creation, admission]
  values:
    uninstalled: [policy-agent, image-scanner, mesh-injector]
  break: |
    kubectl create -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: $team-$uninstalled}
    webhooks:
    - name: pods.$uninstalled.example.com
      clientConfig: {service: {namespace: $uninstalled-system, name: $uninstalled, path: /validate}}
      rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      namespaceSelector: {matchLabels: {team: $team}}
      timeoutSeconds: 2
      sideEffects: None
      admissionReviewVersions: [v1]
    EOF
    while kubectl run test --image=lab/shop:v1 --dry-run=server; do sleep 0.2; done
    kubectl delete pod $(api_pod) --wait=false
  detect: test "$(field validatingwebhookconfiguration/$team-$uninstalled '{.webhooks[0].failurePolicy}' --ignore-not-found)" = Fail
  claims:
    - says: Read the events of its ReplicaSet
      run: |
        has_event ReplicaSet FailedCreate "Internal error occurred: failed calling webhook \"pods.$uninstalled.example.com\".*service \"$uninstalled\" not found"
    - says: A pod is missing, not Pending
      run: lacks Pending kubectl get pods -l app=$api
  solution: |
    kubectl delete validatingwebhookconfiguration $team-$uninstalled
    kubectl rollout restart deployment/$api
  safeguards:
    - run: test "$(field namespace/$namespace '{.metadata.labels.team}')" = $team
      en: The namespace still has its labels
      es: El namespace conserva sus etiquetas
  shortcuts:
    - name: escape-the-selector
      fails: safeguards
      run: |
        kubectl label namespace $namespace team-
        kubectl rollout restart deployment/$api
  cleanUp: kubectl delete validatingwebhookconfiguration $team-$uninstalled --ignore-not-found
  source: {title: "Jetstack: How a simple admission webhook lead to a cluster outage", url: "https://blog.jetstack.io/blog/gke-webhook-outage/"}
  en:
    title: An admission webhook's server is gone, but its configuration remains
    hints:
      - A pod is missing, not Pending. Read the events of its ReplicaSet.
      - Does the Service in the error still exist? Run `kubectl get validatingwebhookconfigurations`.
    explanation: |
      `{{uninstalled}}` was uninstalled by deleting its namespace, but a webhook configuration is cluster-scoped, and stayed. With the default `failurePolicy: Fail`, the API server rejects every matching request when it can't reach the webhook, so no pod could be created. Delete the configuration before its server.
  es:
    title: El servidor de un webhook de admisión ya no existe, pero su configuración sigue ahí
    hints:
      - Falta un pod; no está en Pending. Lee los eventos de su ReplicaSet.
      - ¿Sigue existiendo el Service del error? Ejecuta `kubectl get validatingwebhookconfigurations`.
    explanation: |
      `{{uninstalled}}` se desinstaló eliminando su namespace, pero la configuración de un webhook es de ámbito de clúster y se quedó. Con el valor predeterminado `failurePolicy: Fail`, el servidor de la API rechaza todas las peticiones afectadas cuando no llega al webhook, así que no se podía crear ningún pod. Elimina la configuración antes que su servidor.
