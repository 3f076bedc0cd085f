apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: fencing}
spec:
  topic: etcd
  level: advanced
  minutes: 15
  shows: nodes
  needs: {controlPlanes: 1, workers: 1}
  images: [etcd]
  values:
    first: [ana, eva, iris, nora]
    second: [ben, hugo, leo, omar]
    seats: [400, 500, 600, 700, 800]
  observe: [pods]
  # etcd and the second seller run on a control plane node, so that pausing a worker only stops the first seller. Both tolerate an
  # unreachable node, because an eviction would end the experiment.
  setUp: |
    plane="$(kubectl get nodes -l node-role.kubernetes.io/control-plane -o jsonpath='{.items[0].metadata.name}')"
    worker="$(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' -o jsonpath='{.items[0].metadata.name}')"
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: etcd}
    spec:
      runtimeClassName: process
      nodeName: $plane
      containers:
      - name: etcd
        image: lab/etcd:v1
        command: [etcd]
        args: [--data-dir=/data/etcd, --listen-client-urls=http://0.0.0.0:2379, --advertise-client-urls=http://localhost:2379]
        readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 1, timeoutSeconds: 5}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
    EOF
    kubectl wait pod/etcd --for=condition=Ready --timeout=120s
    kubectl exec etcd -- etcdctl put office/fence no
    kubectl exec etcd -- etcdctl put office/left $seats
    etcd="$(kubectl get pod etcd -o jsonpath='{.status.podIP}')"
    seller() {
      kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: $1, labels: {app: seller}}
    spec:
      runtimeClassName: process
      nodeName: $2
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      containers:
      - name: seller
        image: lab/etcd:v1
        env: [{name: ETCDCTL_ENDPOINTS, value: "http://$etcd:2379"}, {name: NAME, value: $1}]
        command: [etcdctl, lock, key, --, sh, -c]
        args:
        - |
          echo "I have the key."
          while :; do
            office="\$(etcdctl get office/ --prefix --print-value-only)" || continue
            set -- \$office
            left=\$((\$2 - 1))
            sleep 1
            answer="\$({
              test \$1 = no || echo "version(\"\$ETCD_LOCK_KEY\") > \"0\""
              printf '\nput office/left %s\nput sale/%s/%s sold\n\nput refused/%s %s\n\n' \$left \$NAME \$left \$NAME \$left
            } | etcdctl txn | head -n 1)"
            # There is no answer if the node was paused during the request.
            case "\$answer" in
              SUCCESS) echo "Seat \$left: sold." ;;
              FAILURE) echo "Seat \$left: refused."; exit 1 ;;
            esac
          done
    EOF
    }
    seller $first $worker
    until kubectl exec etcd -- etcdctl get sale/$first/ --prefix --keys-only | grep -q sale; do sleep 0.5; done
    seller $second $plane
    kubectl wait pod -l app=seller --for=condition=Ready --timeout=60s
  steps:
    - name: find
      record:
        - {name: node, value: pods.named(my.first).spec.nodeName}
      ask:
        - {name: holder, is: my.first}
        - {name: node, is: recorded.node}
      answers:
        holder: for seller in $first $second; do if kubectl logs $seller | grep -q sold; then echo $seller; fi; done
        node: kubectl get pod $first -o jsonpath='{.spec.nodeName}'
      claims:
        - says: The other one waits, and logs nothing
          run: |
            [ -z "$(kubectl logs $second)" ]

    - name: pause
      predict:
        - {name: seconds, is: recorded.takeover, within: 4, unit: seconds}
      command: kubectl exec etcd -- etcdctl get sale/$second/ --prefix --keys-only --limit=1
      record:
        - {name: paused, value: "true", when: "nodeStatuses.exists(n, n.name == recorded.node && n.state == 'paused')"}
        - {name: took, value: "true", when: output != ''}
        - {name: takeover, value: at.took - at.paused}

    - name: resume
      predict:
        - {name: both, is: recorded.twice > 0}
      # How many seats were sold by both.
      command: kubectl exec etcd -- etcdctl get sale/ --prefix --keys-only | sed -n 's/^sale.*\///p' | sort | uniq -d | wc -l
      record:
        - {name: resumed, value: "true", when: "nodeStatuses.exists(n, n.name == recorded.node && n.state == 'running')"}
        - {name: twice, value: int(output), when: now > at.resumed + 15.0}
      claims:
        - says: keeps selling, unaware that the lease has expired
          run: |
            [ $twice -gt 0 ]

    - name: fence
      command: kubectl exec etcd -- etcdctl get refused/ --prefix --keys-only | sed -n 's/^refused.//p' | head -n 1
      record:
        - {name: refused, value: output, when: output != ''}
      ask:
        - {name: refused, is: recorded.refused}
      answers:
        refused: |
          until kubectl exec etcd -- etcdctl get refused/ --prefix --keys-only | grep -q refused; do sleep 1; done
          kubectl exec etcd -- etcdctl get refused/ --prefix --keys-only | sed -n 's/^refused.//p'
      claims:
        - says: the message is in the logs of the previous container
          run: kubectl logs $first --previous --tail=3 | grep -q refused
