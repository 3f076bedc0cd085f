apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: memory-leak}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: pods
  needs: {realNodes: true}
  images: [web]
  observe: [pods, nodes, deployments]
  setUp: |
    # The kubelet will evict pods, so the worker must have none of the user's.
    busy=" $(kubectl get pods -A --field-selector=metadata.namespace!=kube-system -o jsonpath='{.items[*].spec.nodeName}') "
    : > worker
    for node in $(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o jsonpath='{.items[*].metadata.name}'); do
      case $busy in *" $node "*) ;; *) echo $node > worker ;; esac
    done
    worker=$(cat worker)
    [ -n "$worker" ] || { echo "This lab needs a worker that only has pods of kube-system. Drain and uncordon one." >&2; exit 1; }

    # Its pods may use 1000 MiB together, and the kubelet evicts one when less than 400 MiB of that are left.
    capacity=$(kubectl get node $worker -o jsonpath='{.status.capacity.memory}')
    flags="--system-reserved=memory=$((${capacity%Ki} - 1000 * 1024))Ki --eviction-hard=memory.available<400Mi --eviction-pressure-transition-period=10s"
    flotilla ssh $worker "echo 'KUBELET_EXTRA_ARGS=$flags' > /opt/lab-kubelet.env
      printf '[Service]\nEnvironmentFile=/opt/lab-kubelet.env\n' > /etc/systemd/system/kubelet.service.d/90-lab.conf
      systemctl daemon-reload && systemctl restart kubelet"
    kubectl wait node/$worker --for=jsonpath='{.status.allocatable.memory}'=600Mi --timeout=60s

    kubectl apply -f - <<EOF
    apiVersion: scheduling.k8s.io/v1
    kind: PriorityClass
    metadata: {name: lab-important}
    value: 1000
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: scripts}
    data:
      # Allocates START MiB at once, and then 6 MiB per second, up to END.
      allocate: |
        BEGIN {
          mebibyte = "x"
          for (i = 0; i < 20; i++) mebibyte = mebibyte mebibyte
          for (i = 0; i < end; i++) {
            memory[i] = mebibyte i
            if (i > start && i % 6 == 0) system("sleep 1")
          }
          system("sleep 86400")
        }
    EOF
    deploy() {
      kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $1}
    spec:
      replicas: $2
      strategy: {type: Recreate}
      selector: {matchLabels: {app: $1}}
      template:
        metadata: {labels: {app: $1}}
        spec:
          nodeSelector: {kubernetes.io/hostname: $worker}
          priorityClassName: "$5"
          terminationGracePeriodSeconds: 1
          containers:
          - name: main
            image: lab/web:v1
            command: [awk, -v, start=$3, -v, end=$4, -f, /scripts/allocate]
            resources: $6
            volumeMounts: [{name: scripts, mountPath: /scripts}]
          volumes: [{name: scripts, configMap: {name: scripts}}]
    EOF
    }
    deploy dashboard 1 20 20 "" "{}"
    deploy database 1 60 60 "" "{requests: {memory: 100Mi}}"
    deploy alerts 0 200 800 lab-important "{}"
    kubectl rollout status deployment/dashboard --timeout=120s
    kubectl rollout status deployment/database --timeout=120s
  cleanUp: |
    kubectl delete deployment alerts --ignore-not-found
    kubectl delete priorityclass lab-important --ignore-not-found
    if [ -s worker ]; then
      flotilla ssh "$(cat worker)" 'rm -f /etc/systemd/system/kubelet.service.d/90-lab.conf /opt/lab-kubelet.env
        systemctl daemon-reload && systemctl restart kubelet'
    fi
  steps:
    - name: predict
      predict:
        - {name: victim, is: recorded.first}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}

    - name: trigger
      record:
        - {name: first, value: "pods.filter(p, p.status.?reason.orValue('') == 'Evicted')[0].metadata.labels.app", compare: exact}
        - {name: second, value: "pods.filter(p, p.status.?reason.orValue('') == 'Evicted' && p.metadata.labels.app != recorded.first)[0].metadata.labels.app", compare: exact}
        - {name: pressure, value: "nodes.named(recorded.worker).is('MemoryPressure')", compare: exact}
        - {name: spared, value: "pods.filter(p, p.metadata.labels.app == 'database').all(p, p.is('Ready'))", compare: exact}
      ask:
        - {name: resource, is: "'memory'"}
      waitBefore:
        kubectl get events: '[ -n "$second" ]'
      answers:
        resource: echo "$printed" | sed -n 's/.*low on resource. \([a-z-]*\).*/\1/p' | head -1
      claims:
        - says: The node was low on resource
          run: kubectl get events --field-selector=reason=Evicted | grep -q 'The node was low on resource'

    - name: fix
      done: >-
        pods.size() == 2 && pods.ready() == 2 && !nodes.named(recorded.worker).is('MemoryPressure') &&
        quantity(deployments.named('alerts').spec.template.spec.containers[0].resources.limits.memory).isLessThan(quantity('500Mi'))

    - name: again
      record:
        - {name: reason, value: "pods.filter(p, p.metadata.labels.app == 'alerts')[0].status.containerStatuses[0].lastState.terminated.reason", compare: exact}
        - {name: evicted, value: "pods.filter(p, p.status.?reason.orValue('') == 'Evicted').size()", compare: exact}
      done: recorded.reason == 'OOMKilled' && recorded.evicted == 0
