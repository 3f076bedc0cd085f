apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: one-pod-per-node}
spec:
  domain: workloads
  level: 3
  values:
    name: [gateway, broker, locker]
  setUp: |
    kubectl patch resourcequota compute -p '{"spec":{"hard":{"pods":"200","limits.memory":"8Gi"}}}'
    create_workload Deployment $name $(($(echo $workers | wc -w) + 1)) "exec sleep 864000"
  check:
    run: |
      [ $(field deployment/$name '{.spec.replicas}') -gt $(echo $workers | wc -w) ]
      set -- $(field deployment/$name '{.spec.replicas} {.status.replicas} {.status.updatedReplicas}')
      [ "$1 $1" = "$2 $3" ]
      nodes=$(nodes_of deployment/$name)
      for node in $workers; do [ $(echo "$nodes" | grep -cx $node) = 1 ] || exit 1; done
      has_status $name Pending
    en: Each worker has one pod of {{name}}, and the extra one waits
    es: Cada worker tiene un pod de {{name}}, y el que sobra espera
  solution: |
    kubectl patch deployment $name -p '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null},"template":{"spec":{"affinity":{"podAntiAffinity":{
      "requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"kubernetes.io/hostname","labelSelector":{"matchLabels":{"app":"'$name'"}}}]}}}}}}'
  otherSolutions:
    - name: spread-constraint
      run: |
        kubectl patch deployment/$name -p "$(cat <<EOF
        {"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}
        EOF
        )"
        kubectl patch deployment/$name -p "$(cat <<EOF
        {"spec":{"template":{"spec":{"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"$name"}}}]}}}}
        EOF
        )"
  restart: recreate_pods $name
  shortcuts:
    - name: fewer-replicas
      fails: symptoms
      run: kubectl scale deployment $name --replicas=$(echo $workers | wc -w)
  source:
    title: "Kubernetes documentation: Assigning Pods to Nodes"
    url: https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/
  en:
    title: Required anti-affinity between replicas
    task: |
      Two pods of the Deployment `{{name}}` must never run on the same node. It has one replica more than there are workers, because another worker is on order. Keep that number: in the end, each worker runs one pod, and the extra one is Pending.
    hints:
      - See `kubectl explain pod.spec.affinity.podAntiAffinity`.
      - The old pods occupy every worker, so a rolling update has nowhere to start. They have to go first.
    explanation: |
      A required anti-affinity on `kubernetes.io/hostname` allows one matching pod per node. When all nodes are taken, a rolling update that surges first can't proceed: use `Recreate`, or `maxSurge: 0` with enough `maxUnavailable`.
  es:
    title: Antiafinidad obligatoria entre réplicas
    task: |
      Dos pods del Deployment `{{name}}` nunca deben ejecutarse en el mismo nodo. Tiene una réplica más que workers, porque se ha pedido otro worker. Conserva ese número: al final, cada worker ejecuta un pod, y el que sobra está Pending.
    hints:
      - Mira `kubectl explain pod.spec.affinity.podAntiAffinity`.
      - Los pods antiguos ocupan todos los workers, así que una actualización continua no tiene dónde empezar. Deben irse primero.
    explanation: |
      Una antiafinidad obligatoria sobre `kubernetes.io/hostname` permite un pod por nodo. Cuando todos los nodos están ocupados, una actualización continua que primero añade pods no puede avanzar: usa `Recreate`, o `maxSurge: 0` con suficiente `maxUnavailable`.
