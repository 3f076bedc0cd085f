apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: persistent-directory}
spec:
  domain: storage
  level: 1
  values:
    name: [uploads, receipts, photos]
    size: [20Mi, 30Mi, 50Mi]
  setUp: create_sleeper $name
  check:
    run: |
      rolled_out deployment/$name 1
      [ "$(field pvc/$name '{.status.phase}')" = Bound ]
      requests_mebibytes $name $size
      kubectl exec deployment/$name -- test -d /srv/$name
    en: The claim is bound, and the pod has the directory
    es: La reclamación está vinculada, y el pod tiene el directorio
  solution: |
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: $name}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: $size}}}
    EOF
    kubectl patch deployment $name -p '{"spec":{"template":{"spec":{"volumes":[{"name":"data","persistentVolumeClaim":{"claimName":"'$name'"}}],
      "containers":[{"name":"main","volumeMounts":[{"name":"data","mountPath":"/srv/'$name'"}]}]}}}}'
  otherSolutions:
    - name: bytes-and-sub-path
      run: |
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: $name}
        spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: "$((${size%Mi} * 1048576))"}}}
        EOF
        kubectl patch deployment/$name -p "$(cat <<EOF
        {"spec":{"template":{"spec":{"volumes":[{"name":"store","persistentVolumeClaim":{"claimName":"$name"}}],"containers":[{"name":"main","volumeMounts":[{"name":"store","mountPath":"/srv/$name/","subPath":"files"}]}]}}}}
        EOF
        )"
  restart: |
    kubectl exec deployment/$name -- sh -c "echo $order > /srv/$name/check"
    recreate_pods $name
  safeguards:
    - run: shows $order kubectl exec deployment/$name -- cat /srv/$name/check
      en: A file has outlived its pod
      es: Un archivo ha sobrevivido a su pod
  shortcuts:
    - name: empty-dir
      fails: symptoms
      run: patch_pods deployment/$name '{"volumes":[{"name":"data","emptyDir":{}}],"containers":[{"name":"main","volumeMounts":[{"name":"data","mountPath":"/srv/'$name'"}]}]}'
  source:
    title: "Kubernetes documentation: Persistent Volumes"
    url: https://kubernetes.io/docs/concepts/storage/persistent-volumes/
  en:
    title: A claim for a Deployment
    task: |
      The Deployment `{{name}}` will store files in `/srv/{{name}}`, and they must outlive its pod. Give it a claim called `{{name}}`, of {{size}}, from the default StorageClass.
    hints:
      - kubectl has no generator for claims. `kubectl get pvc -o yaml` shows one to copy from.
      - The claim stays Pending until a pod uses it. Add it to the pod's `volumes`, and mount it.
    explanation: |
      A claim requests storage, and the class's provisioner creates a PersistentVolume for it. With `WaitForFirstConsumer`, that only happens once the scheduler has chosen a node for the first pod.
  es:
    title: Una reclamación para un Deployment
    task: |
      El Deployment `{{name}}` guardará archivos en `/srv/{{name}}`, y deben sobrevivir a su pod. Dale una reclamación (PVC) llamada `{{name}}`, de {{size}}, de la StorageClass por defecto.
    hints:
      - kubectl no tiene generador de reclamaciones. `kubectl get pvc -o yaml` muestra una que copiar.
      - La reclamación sigue Pending hasta que un pod la usa. Añádela a los `volumes` del pod, y móntala.
    explanation: |
      Una reclamación pide almacenamiento, y el aprovisionador de la clase le crea un PersistentVolume. Con `WaitForFirstConsumer`, eso solo ocurre cuando el planificador ha elegido un nodo para el primer pod.
