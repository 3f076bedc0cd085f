apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: volume-per-replica}
spec:
  domain: storage
  level: 2
  values:
    name: [queue, index, metrics]
    directory: [/data, /var/lib/state, /srv/store]
  check:
    run: rolled_out statefulset/$name 2 && for i in 0 1; do kubectl exec $name-$i -- test -d $directory || exit 1; done
    en: Both pods of {{name}} have {{directory}}
    es: Los dos pods de {{name}} tienen {{directory}}
  solution: |
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: $name}
    spec:
      replicas: 2
      selector: {matchLabels: {app: $name}}
      template:
        metadata: {labels: {app: $name}}
        spec:
          containers:
          - {name: main, image: "lab/shop:v1", command: [sleep, "864000"], volumeMounts: [{name: data, mountPath: $directory}]}
      volumeClaimTemplates:
      - metadata: {name: data}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
    EOF
  restart: |
    for i in 0 1; do kubectl exec $name-$i -- sh -c "echo $i > $directory/check"; done
    recreate_pods_of statefulset/$name
  safeguards:
    - run: |
        runs_sleeper statefulset/$name
      en: "It has the image and the command of the task"
      es: "Tiene la imagen y el comando de la tarea"
    - run: |
        for claim in $(kubectl get pods $name-0 $name-1 -o 'jsonpath={.items[*].spec.volumes[*].persistentVolumeClaim.claimName}'); do
          requests_mebibytes $claim 10Mi || exit 1
        done
      en: No claim requests another size than 10Mi
      es: Ninguna reclamación pide un tamaño distinto de 10Mi
    - run: for i in 0 1; do [ "$(kubectl exec $name-$i -- cat $directory/check)" = $i ] || exit 1; done
      en: Each pod has found its own file again
      es: Cada pod ha vuelto a encontrar su propio archivo
  shortcuts:
    - name: empty-dir
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: $name}
        spec:
          replicas: 2
          selector: {matchLabels: {app: $name}}
          template:
            metadata: {labels: {app: $name}}
            spec:
              containers:
              - {name: main, image: "lab/shop:v1", command: [sleep, "864000"], volumeMounts: [{name: data, mountPath: $directory}]}
              volumes: [{name: data, emptyDir: {}}]
        EOF
  source:
    title: "Kubernetes documentation: StatefulSets"
    url: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/
  en:
    title: A persistent volume for each replica
    task: |
      Run two pods, `{{name}}-0` and `{{name}}-1`, with the image `lab/shop:v1` and the command `sleep 864000`. Each needs its own 10Mi at `{{directory}}`, and must find its own files there again when it is replaced.
    hints:
      - Which kind of workload gives its pods stable names? `{{db}}` is an example.
      - See `kubectl explain statefulset.spec.volumeClaimTemplates`.
    explanation: |
      A StatefulSet creates a claim from each template for each ordinal, and a replacement pod gets the claims of its predecessor. By default, they stay when you scale down or delete the StatefulSet.
  es:
    title: Un volumen persistente para cada réplica
    task: |
      Ejecuta dos pods, `{{name}}-0` y `{{name}}-1`, con la imagen `lab/shop:v1` y el comando `sleep 864000`. Cada uno necesita sus propios 10Mi en `{{directory}}`, y debe volver a encontrar ahí sus archivos cuando se sustituya.
    hints:
      - ¿Qué tipo de carga de trabajo da nombres estables a sus pods? `{{db}}` es un ejemplo.
      - Mira `kubectl explain statefulset.spec.volumeClaimTemplates`.
    explanation: |
      Un StatefulSet crea una reclamación por cada plantilla y cada ordinal, y el pod sustituto recibe las reclamaciones de su predecesor. Por defecto, se quedan cuando reduces o eliminas el StatefulSet.
