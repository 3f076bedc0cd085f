apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: local-volume}
spec:
  domain: storage
  level: 3
  layer: node
  needs: {realNodes: true}
  values:
    name: [archive, scans, exports]
  setUp: |
    flotilla ssh $worker "mkdir -p /mnt/$team-$name && echo $order > /mnt/$team-$name/index"
    create_sleeper $name
    create_claim $name ReadWriteOnce $team-manual
    redeploy $name "$(mounting main $name /data)"
  check:
    run: rolled_out deployment/$name 1 && shows $order kubectl exec deployment/$name -- cat /data/index
    en: "{{name}} reads the files from {{worker}}"
    es: "{{name}} lee los archivos de {{worker}}"
  solution: |
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: PersistentVolume
    metadata: {name: $team-$name}
    spec:
      storageClassName: $team-manual
      capacity: {storage: 10Mi}
      accessModes: [ReadWriteOnce]
      local: {path: /mnt/$team-$name}
      nodeAffinity:
        required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$worker]}]}]}
    EOF
  restart: recreate_pods $name
  safeguards:
    - run: |
        shows "\"$worker\"" field pv/$team-$name {.spec.nodeAffinity}
        for node in $workers $controlPlanes; do [ $node = $worker ] || lacks "\"$node\"" field pv/$team-$name {.spec.nodeAffinity} || exit 1; done
      en: The volume ties its pods to {{worker}}
      es: El volumen ata sus pods a {{worker}}
  shortcuts:
    - name: other-access-mode
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: $team-$name}
        spec:
          storageClassName: $team-manual
          capacity: {storage: 10Mi}
          accessModes: [ReadOnlyMany]
          local: {path: /mnt/$team-$name}
          nodeAffinity:
            required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$worker]}]}]}
        EOF
    - name: two-nodes
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: $team-$name}
        spec:
          storageClassName: $team-manual
          capacity: {storage: 10Mi}
          accessModes: [ReadWriteOnce]
          local: {path: /mnt/$team-$name}
          nodeAffinity:
            required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$worker, $controlPlane]}]}]}
        EOF
  cleanUp: |
    kubectl delete deployment,pvc $name --ignore-not-found
    kubectl delete pv/$team-$name storageclass/$team-manual --ignore-not-found
    flotilla ssh $worker "rm -f /mnt/$team-$name/index; rmdir /mnt/$team-$name || :"
  source:
    title: "Kubernetes documentation: Volumes"
    url: https://kubernetes.io/docs/concepts/storage/volumes/
  en:
    title: A local PersistentVolume for existing data
    task: |
      The files for `{{name}}` are in `/mnt/{{team}}-{{name}}` on {{worker}}, and its claim is waiting for them. Create the PersistentVolume `{{team}}-{{name}}`, so that the pod always runs where the files are. Don't change the claim or the Deployment.
    hints:
      - A volume must match the claim's class and access mode, and be at least as large. The class needn't exist as an object.
      - See `local` and `nodeAffinity` in `kubectl explain pv.spec`.
    explanation: |
      The `nodeAffinity` of a `local` volume makes the scheduler place its pods on that node. A `hostPath` volume without one would silently give a pod on another node a different directory.
  es:
    title: Un PersistentVolume local para datos existentes
    task: |
      Los archivos de `{{name}}` están en `/mnt/{{team}}-{{name}}` de {{worker}}, y su reclamación los espera. Crea el PersistentVolume `{{team}}-{{name}}`, de modo que el pod se ejecute siempre donde están los archivos. No cambies la reclamación ni el Deployment.
    hints:
      - Un volumen debe coincidir con la clase y el modo de acceso de la reclamación, y ser al menos igual de grande. La clase no tiene que existir como objeto.
      - Mira `local` y `nodeAffinity` en `kubectl explain pv.spec`.
    explanation: |
      La `nodeAffinity` de un volumen `local` hace que el planificador coloque sus pods en ese nodo. Un volumen `hostPath` sin ella daría, sin avisar, otro directorio a un pod de otro nodo.
