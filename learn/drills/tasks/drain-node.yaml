apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: drain-node}
spec:
  domain: architecture
  level: 2
  layer: cluster
  needs: {workers: 2}
  values:
    tenant: [thumbnails, mailer, indexer]
  setUp: |
    # The database's volume ties it to its node, so this is another one.
    node=$worker
    if [ $node = $(db_node) ]; then node=$otherWorker; fi
    if [ "$(field node/$node '{.spec.unschedulable}')" = true ]; then
      echo "This task needs a cluster in which $node isn't cordoned."
      exit 1
    fi
    kubectl label node $node $team.example.com/maintenance=tonight
    create_sleeper $tenant
    redeploy $tenant '{"volumes":[{"name":"tmp","emptyDir":{}}],"affinity":{"nodeAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[
      {"weight":100,"preference":{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["'$node'"]}]}}]}}}'
    until rolled_out deployment/$tenant 1; do sleep 0.2; done
  check:
    run: |
      node=$(node_in_maintenance)
      [ "$(field node/$node '{.spec.unschedulable}')" = true ]
      owners=$(kubectl get pods --all-namespaces --field-selector spec.nodeName=$node -o 'jsonpath={.items[*].metadata.ownerReferences[*].kind}')
      lacks 'ReplicaSet|StatefulSet' echo $owners
    en: The node is empty, and accepts no new pods
    es: El nodo está vacío y no acepta pods nuevos
  checks:
    - run: rolled_out deployment/$tenant 1
      en: "{{tenant}} runs"
      es: "{{tenant}} se ejecuta"
  solution: kubectl drain $(kubectl get nodes -l $team.example.com/maintenance -o name) --ignore-daemonsets --delete-emptydir-data
  shortcuts:
    - name: only-cordon
      fails: symptoms
      run: kubectl cordon $(node_in_maintenance)
  cleanUp: |
    for node in $(kubectl get nodes -l $team.example.com/maintenance -o name); do
      kubectl uncordon $node
      kubectl label $node $team.example.com/maintenance-
    done
  source:
    title: "Kubernetes documentation: Safely Drain a Node"
    url: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/
  en:
    title: Draining a node for maintenance
    task: |
      The worker with the label `{{team}}.example.com/maintenance` gets a new kernel tonight. Mark it as unschedulable, and move all pods that can move off it. The shop and `{{tenant}}` must keep running; the temporary files of `{{tenant}}` may be lost.
    hints:
      - "`kubectl get nodes -l LABEL` finds the node. One command does the rest."
      - "`kubectl drain` names the flags that it needs for DaemonSets and for `emptyDir` volumes."
    explanation: |
      `kubectl drain` cordons the node, and evicts its pods through the Eviction API, which respects disruption budgets. DaemonSet pods stay, because they tolerate the cordon. After the maintenance, `kubectl uncordon` allows new pods, but moves none back.
  es:
    title: Vaciar un nodo para su mantenimiento
    task: |
      El worker con la etiqueta `{{team}}.example.com/maintenance` recibe un kernel nuevo esta noche. Márcalo como no planificable, y saca de él todos los pods que se puedan mover. La tienda y `{{tenant}}` deben seguir funcionando; los archivos temporales de `{{tenant}}` se pueden perder.
    hints:
      - "`kubectl get nodes -l ETIQUETA` encuentra el nodo. Un solo comando hace el resto."
      - "`kubectl drain` nombra las opciones que necesita para los DaemonSets y los volúmenes `emptyDir`."
    explanation: |
      `kubectl drain` acordona el nodo y desaloja sus pods mediante la API de desalojo, que respeta los presupuestos de interrupciones. Los pods de los DaemonSets se quedan, porque toleran el acordonamiento. Tras el mantenimiento, `kubectl uncordon` permite pods nuevos, pero no devuelve ninguno.
