apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: preempted-by-batch}
spec:
  level: 3
  layer: cluster
  symptom: checkout-fails
  touches: [db, api, web, pod-creation, scheduling]
  break: |
    node=$(db_node)
    millicores() { case $1 in *m) echo ${1%m} ;; *) echo $(($1 * 1000)) ;; esac; }
    free=$(millicores $(field node/$node '{.status.allocatable.cpu}'))
    for request in $(kubectl get pods -A --field-selector spec.nodeName=$node,metadata.namespace!=$namespace,status.phase=Running \
      -o jsonpath='{.items[*].spec.containers[*].resources.requests.cpu}'); do
      free=$((free - $(millicores $request)))
    done
    kubectl create priorityclass $team-batch --value=100000 --description="For batch work that can wait"
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: reindex}
    spec:
      selector: {matchLabels: {app: reindex}}
      template:
        metadata: {labels: {app: reindex}}
        spec:
          priorityClassName: $team-batch
          nodeSelector: {kubernetes.io/hostname: $node}
          terminationGracePeriodSeconds: 1
          containers:
          - name: reindex
            image: lab/shop:v1
            command: [sleep, "864000"]
            resources: {requests: {cpu: ${free}m}}
    EOF
  detect: test "$(kubectl get pods -l app=reindex -o jsonpath='{.items[*].spec.priority}')" = 100000
  claims:
    - says: "`{{db}}-0` is Pending"
      run: has_status $db Pending && has_event Pod FailedScheduling 'Insufficient cpu'
    - says: what happened to the previous pod
      run: has_event Pod Preempted 'Preempted by pod [-0-9a-f]+ on node '
  solution: |
    kubectl delete priorityclass $team-batch
    kubectl create priorityclass $team-batch --value=-10 --description="For batch work that can wait"
    kubectl delete pods -l app=reindex
  shortcuts:
    - {name: delete-the-pod, fails: symptoms, run: replace_pods reindex}
  cleanUp: kubectl delete priorityclass $team-batch --ignore-not-found
  source: {title: "Grafana Labs: How a production outage was caused using Kubernetes pod priorities", url: "https://grafana.com/blog/2019/07/24/how-a-production-outage-was-caused-using-kubernetes-pod-priorities/"}
  en:
    title: A batch workload with a higher priority has preempted the shop's pods
    hints:
      - "`{{db}}-0` is Pending. What has taken the CPU of its node, and what happened to the previous pod? See `kubectl get events`."
      - Look at `kubectl get priorityclasses`. Which priority does a pod without a class have?
    explanation: |
      The class `{{team}}-batch` had the value 100000, and pods without a class have priority 0, so the batch work outranked the shop. The scheduler preempted the database to make room for `reindex`, and the database's volume ties it to that node. A class's value is immutable, and pods keep the priority that they were created with, so both have to be recreated. Shrinking or stopping `reindex` also ends the outage.
  es:
    title: Una carga por lotes con más prioridad ha desalojado los pods de la tienda
    hints:
      - "`{{db}}-0` está en Pending. ¿Qué ha ocupado la CPU de su nodo, y qué le pasó al pod anterior? Consulta `kubectl get events`."
      - Mira `kubectl get priorityclasses`. ¿Qué prioridad tiene un pod sin clase?
    explanation: |
      La clase `{{team}}-batch` tenía el valor 100000, y los pods sin clase tienen prioridad 0, así que el trabajo por lotes pasaba por delante de la tienda. El planificador desalojó la base de datos para hacer sitio a `reindex`, y su volumen la ata a ese nodo. El valor de una clase es inmutable, y los pods conservan la prioridad con la que se crearon, así que hay que volver a crear ambos. Reducir o detener `reindex` también acaba con la caída.
