apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: api-service-unavailable}
spec:
  level: 3
  layer: cluster
  symptom: namespace-stuck
  touches: [preview]
  break: |
    kubectl create namespace $namespace-preview
    kubectl create -f - <<EOF
    apiVersion: apiregistration.k8s.io/v1
    kind: APIService
    metadata: {name: v1beta1.metrics.$team.example.com}
    spec:
      group: metrics.$team.example.com
      version: v1beta1
      service: {namespace: $namespace-preview, name: metrics-adapter}
      insecureSkipTLSVerify: true
      groupPriorityMinimum: 100
      versionPriority: 100
    EOF
    kubectl wait apiservice/v1beta1.metrics.$team.example.com --for=condition=Available=False --timeout=30s
    sleep 1
    kubectl delete namespace $namespace-preview --wait=false
  detect: kubectl get apiservice v1beta1.metrics.$team.example.com
  claims:
    - says: The namespace's conditions say what it is waiting for
      run: shows "Discovery failed for some groups.*metrics.$team.example.com/v1beta1" field namespace/$namespace-preview '{.status.conditions[*].message}'
    - says: one that isn't available
      run: shows "metrics.$team.example.com .*False \(ServiceNotFound\)" kubectl get apiservices
  solution: kubectl delete apiservice v1beta1.metrics.$team.example.com
  safeguards:
    - run: |
        ! kubectl get apiservices | grep -q ServiceNotFound
      en: Other namespaces can be deleted too
      es: También se pueden eliminar otros namespaces
  shortcuts:
    - {name: force-the-namespace, fails: safeguards, run: force_preview}
  cleanUp: |
    kubectl delete apiservice v1beta1.metrics.$team.example.com --ignore-not-found
    delete_preview
  source: {title: "Kubernetes documentation: Kubernetes API Aggregation Layer", url: "https://kubernetes.io/docs/concepts/extend-kubernetes/api-extension/apiserver-aggregation/"}
  en:
    title: An unavailable aggregated API blocks the deletion of namespaces
    hints:
      - "The namespace's conditions say what it is waiting for: `kubectl get namespace {{namespace}}-preview -o yaml`."
      - Run `kubectl get apiservices`, and look for one that isn't available.
    explanation: |
      The preview environment had registered an APIService, whose server was deleted with the namespace. To empty a namespace, its controller has to list the resources of every API group, and it doesn't finish while the discovery of one fails. That blocks the deletion of all namespaces, until the APIService works again or is deleted.
  es:
    title: Una API agregada no disponible bloquea la eliminación de namespaces
    hints:
      - "Las condiciones del namespace dicen a qué espera: `kubectl get namespace {{namespace}}-preview -o yaml`."
      - Ejecuta `kubectl get apiservices` y busca uno que no esté disponible.
    explanation: |
      El entorno de vista previa había registrado un APIService, cuyo servidor se eliminó con el namespace. Para vaciar un namespace, su controlador debe listar los recursos de todos los grupos de la API, y no termina mientras falle el descubrimiento de alguno. Eso bloquea la eliminación de todos los namespaces, hasta que el APIService vuelve a funcionar o se elimina.
