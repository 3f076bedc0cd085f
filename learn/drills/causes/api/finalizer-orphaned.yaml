apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: finalizer-orphaned}
spec:
  level: 2
  layer: cluster
  symptom: namespace-stuck
  touches: [preview]
  values:
    finalizer: [backup.example.com/snapshot, vault.example.com/revoke, dns.example.com/records]
  break: |
    kubectl create namespace $namespace-preview
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: $api-env, namespace: $namespace-preview, finalizers: [$finalizer]}
    data: {DB_URL: "http://$db"}
    EOF
    kubectl delete namespace $namespace-preview --wait=false
  detect: kubectl get configmap $api-env -n $namespace-preview
  claims:
    - says: The namespace's conditions say what it is waiting for
      run: |
        shows "Some content in the namespace has finalizers remaining: $finalizer in 1 resource instances" field namespace/$namespace-preview '{.status.conditions[*].message}'
  solution: |
    kubectl -n $namespace-preview patch configmap $api-env --type=merge -p '{"metadata":{"finalizers":null}}'
  safeguards:
    - run: preview_is_empty
      en: Nothing of the deleted namespace is left in etcd
      es: No queda nada del namespace eliminado en etcd
  shortcuts:
    - {name: force-the-namespace, fails: safeguards, run: force_preview}
  cleanUp: delete_preview
  source: {title: "Kubernetes documentation: Finalizers", url: "https://kubernetes.io/docs/concepts/overview/working-with-objects/finalizers/"}
  en:
    title: An object has a finalizer whose controller is gone
    hints:
      - "The namespace's conditions say what it is waiting for: `kubectl get namespace {{namespace}}-preview -o yaml`."
      - Find the object that remains. Does anything in this cluster handle its finalizer?
    explanation: |
      A ConfigMap had the finalizer `{{finalizer}}`, and the controller that should remove it was uninstalled. An object stays until its finalizers are gone, and a namespace until it is empty. Remove that finalizer, once you know that its cleanup isn't needed. Forcing the namespace's own finalizer leaves the object in etcd, and it reappears with the next namespace of that name.
  es:
    title: Un objeto tiene un finalizer cuyo controlador ya no existe
    hints:
      - "Las condiciones del namespace dicen a qué espera: `kubectl get namespace {{namespace}}-preview -o yaml`."
      - Encuentra el objeto que queda. ¿Hay algo en este clúster que atienda su finalizer?
    explanation: |
      Un ConfigMap tenía el finalizer `{{finalizer}}`, y el controlador que debía quitarlo se desinstaló. Un objeto permanece hasta que desaparecen sus finalizers, y un namespace hasta que está vacío. Quita ese finalizer cuando sepas que su limpieza no hace falta. Forzar el finalizer del propio namespace deja el objeto en etcd, y reaparece con el siguiente namespace de ese nombre.
