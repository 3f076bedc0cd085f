apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: storage-class}
spec:
  domain: storage
  level: 2
  layer: cluster
  values:
    class: [durable, archive, keep]
    name: [audit-log, journal, vault]
  setUp: |
    create_sleeper $name
    create_claim $name ReadWriteOnce $team-$class
    redeploy $name "$(mounting main $name /data)"
  check:
    run: |
      rolled_out deployment/$name 1
      [ "$(field pv/$(field pvc/$name '{.spec.volumeName}') '{.spec.storageClassName} {.spec.persistentVolumeReclaimPolicy}')" = "$team-$class Retain" ]
      [ "$(field storageclass/$team-$class '{.reclaimPolicy} {.volumeBindingMode}')" = "Retain WaitForFirstConsumer" ]
    en: "{{name}} runs, on a volume that would outlive its claim"
    es: "{{name}} se ejecuta, con un volumen que sobreviviría a su reclamación"
  solution: |
    kubectl create -f - <<EOF
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: $team-$class}
    provisioner: $(kubectl get storageclass standard -o 'jsonpath={.provisioner}')
    parameters: $(kubectl get storageclass standard -o 'jsonpath={.parameters}')
    volumeBindingMode: WaitForFirstConsumer
    reclaimPolicy: Retain
    EOF
  safeguards:
    - run: lacks '\(default\)' kubectl get storageclass $team-$class
      en: The new class isn't the default
      es: La clase nueva no es la clase por defecto
  shortcuts:
    - name: default-policy
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: $team-$class}
        provisioner: $(kubectl get storageclass standard -o 'jsonpath={.provisioner}')
        parameters: $(kubectl get storageclass standard -o 'jsonpath={.parameters}')
        volumeBindingMode: WaitForFirstConsumer
        EOF
  cleanUp: |
    # The provisioner needs the class to delete its volume.
    volume=$(field pvc/$name '{.spec.volumeName}' --ignore-not-found)
    reclaim_volume $name
    kubectl delete deployment,pvc $name --ignore-not-found
    [ -z "$volume" ] || kubectl wait pv/$volume --for=delete --timeout=30s || :
    kubectl delete storageclass $team-$class --ignore-not-found
  source:
    title: "Kubernetes documentation: Storage Classes"
    url: https://kubernetes.io/docs/concepts/storage/storage-classes/
  en:
    title: A StorageClass that retains its volumes
    task: |
      The pod of `{{name}}` is waiting for the StorageClass `{{team}}-{{class}}`. Create it, with the provisioner and the parameters of the class `standard`. Its volumes must be created only when a pod needs them, and outlive their claims. It must not become the default.
    hints:
      - Start from `kubectl get storageclass standard -o yaml`.
      - Mind the annotation that you have copied. Most fields of a class can't be changed later.
    explanation: |
      A StorageClass names a provisioner, and the settings for the volumes that it creates. `WaitForFirstConsumer` lets the scheduler choose the node first, which matters when a volume only exists on one node or in one zone.
  es:
    title: Una StorageClass que conserva sus volúmenes
    task: |
      El pod de `{{name}}` espera la StorageClass `{{team}}-{{class}}`. Créala, con el aprovisionador y los parámetros de la clase `standard`. Sus volúmenes deben crearse solo cuando un pod los necesite, y sobrevivir a sus reclamaciones. No debe pasar a ser la clase por defecto.
    hints:
      - Parte de `kubectl get storageclass standard -o yaml`.
      - Cuidado con la anotación que has copiado. La mayoría de los campos de una clase no se pueden cambiar después.
    explanation: |
      Una StorageClass nombra un aprovisionador y los ajustes de los volúmenes que crea. `WaitForFirstConsumer` deja que el planificador elija primero el nodo, lo que importa cuando un volumen solo existe en un nodo o en una zona.
