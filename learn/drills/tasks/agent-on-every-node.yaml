apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: agent-on-every-node}
spec:
  domain: workloads
  level: 2
  layer: cluster
  values:
    name: [log-agent, node-monitor, scanner]
  setUp: |
    kubectl patch resourcequota compute -p '{"spec":{"hard":{"pods":"200","limits.memory":"8Gi"}}}'
    remember tainted "$(tainted_control_planes)"
  check:
    run: |
      nodes=$(nodes_of daemonset/$name)
      for node in $controlPlanes $workers; do echo "$nodes" | grep -qx $node || exit 1; done
    en: "{{name}} runs on every node"
    es: "{{name}} se ejecuta en todos los nodos"
  solution: |
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: $name}
    spec:
      selector: {matchLabels: {app: $name}}
      template:
        metadata: {labels: {app: $name}}
        spec:
          tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
          containers:
          - {name: main, image: "lab/shop:v1", command: [sleep, "864000"]}
    EOF
  restart: recreate_pods_of daemonset/$name
  safeguards:
    - run: |
        lacks "kubernetes.io/hostname|metadata.name" field daemonset/$name '{.spec.template.spec.nodeSelector} {.spec.template.spec.affinity.nodeAffinity}'
      en: "It would also run on a new node"
      es: "También se ejecutaría en un nodo nuevo"
    - run: |
        runs_sleeper daemonset/$name
      en: "It has the image and the command of the task"
      es: "Tiene la imagen y el comando de la tarea"
    - run: |
        [ "$(tainted_control_planes)" = "$(recall tainted)" ]
      en: The control plane still has its taint
      es: El plano de control conserva su taint
  shortcuts:
    - name: only-workers
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: $name}
        spec:
          selector: {matchLabels: {app: $name}}
          template:
            metadata: {labels: {app: $name}}
            spec:
              containers:
              - {name: main, image: "lab/shop:v1", command: [sleep, "864000"]}
        EOF
    - name: remove-the-taint
      fails: safeguards
      run: |
        kubectl taint nodes $controlPlanes node-role.kubernetes.io/control-plane-
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: $name}
        spec:
          selector: {matchLabels: {app: $name}}
          template:
            metadata: {labels: {app: $name}}
            spec:
              containers:
              - {name: main, image: "lab/shop:v1", command: [sleep, "864000"]}
        EOF
    - name: pinned-to-current-nodes
      fails: safeguards
      run: |
        nodes=$(kubectl get nodes -o 'jsonpath={.items[*].metadata.name}' | tr ' ' ,)
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: $name}
        spec:
          selector: {matchLabels: {app: $name}}
          template:
            metadata: {labels: {app: $name}}
            spec:
              terminationGracePeriodSeconds: 1
              tolerations: [{operator: Exists}]
              affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$nodes]}]}]}}}
              containers: [{name: main, image: "lab/shop:v1", command: [sleep, "864000"]}]
        EOF
    - name: other-command
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: $name}
        spec:
          selector: {matchLabels: {app: $name}}
          template:
            metadata: {labels: {app: $name}}
            spec:
              terminationGracePeriodSeconds: 1
              tolerations: [{operator: Exists}]
              containers: [{name: main, image: "lab/shop:v1", command: [sleep, "3600"]}]
        EOF
  cleanUp: |
    for node in $(recall tainted); do
      tainted_control_planes | grep -qx $node || kubectl taint node $node node-role.kubernetes.io/control-plane:NoSchedule
    done
  source:
    title: "Kubernetes documentation: DaemonSet"
    url: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/
  en:
    title: A DaemonSet that includes the control plane
    task: |
      Run one pod on every node, including the control plane nodes and those that join later, with a workload called `{{name}}`. It has the image `lab/shop:v1` and the command `sleep 864000`. Don't change the nodes.
    hints:
      - Its manifest is that of a Deployment, with another `kind`, and without `replicas` and `strategy`.
      - "`kubectl describe node {{controlPlane}}` shows a taint."
    explanation: |
      A DaemonSet creates a pod for each node whose taints the pod tolerates. Its controller adds tolerations for conditions such as `unschedulable`, but not for the control plane's taint.
  es:
    title: Un DaemonSet que incluye el plano de control
    task: |
      Ejecuta un pod en cada nodo, incluidos los del plano de control y los que se unan después, con una carga de trabajo llamada `{{name}}`. Tiene la imagen `lab/shop:v1` y el comando `sleep 864000`. No cambies los nodos.
    hints:
      - Su manifiesto es el de un Deployment, con otro `kind`, y sin `replicas` ni `strategy`.
      - "`kubectl describe node {{controlPlane}}` muestra un taint."
    explanation: |
      Un DaemonSet crea un pod para cada nodo cuyos taints tolera el pod. Su controlador añade tolerancias para condiciones como `unschedulable`, pero no para el taint del plano de control.
