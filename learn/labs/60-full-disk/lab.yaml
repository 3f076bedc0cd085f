apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: full-disk}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: pods
  needs: {realNodes: true}
  images: [web]
  observe: [pods, nodes]
  setUp: |
    # The kubelet will evict pods, so the worker must have none of the user's.
    busy=" $(kubectl get pods -A --field-selector=metadata.namespace!=kube-system -o jsonpath='{.items[*].spec.nodeName}') "
    : > worker
    for node in $(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o jsonpath='{.items[*].metadata.name}'); do
      case $busy in *" $node "*) ;; *) echo $node > worker ;; esac
    done
    worker=$(cat worker)
    [ -n "$worker" ] || { echo "This lab needs a worker that only has pods of kube-system. Drain and uncordon one." >&2; exit 1; }

    # The disk may be the host's, so it is never really filled. The kubelet's threshold is 400 MiB below what is free now.
    free=$(flotilla ssh $worker df -Pk /var/lib/kubelet | awk 'NR == 2 { print $4 }')
    [ "$free" -gt $((1536 * 1024)) ] || { echo "This lab needs 1.5 GiB of free disk space on $worker." >&2; exit 1; }
    flags="--eviction-hard=nodefs.available<$((free - 400 * 1024))Ki --eviction-pressure-transition-period=10s"
    flotilla ssh $worker "echo 'KUBELET_EXTRA_ARGS=$flags' > /opt/lab-kubelet.env
      printf '[Service]\nEnvironmentFile=/opt/lab-kubelet.env\n' > /etc/systemd/system/kubelet.service.d/90-lab.conf
      systemctl daemon-reload && systemctl restart kubelet"

    # The class `standard` may give each volume a file system of its own. This one only creates directories.
    kubectl create -f - <<EOF
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: $namespace, labels: {flotilla.dev/lab: full-disk}}
    provisioner: flotilla.dev/local-path
    volumeBindingMode: WaitForFirstConsumer
    parameters:
      nodePath: $(kubectl get storageclass standard -o jsonpath='{.parameters.nodePath}')
      helperImage: $(kubectl get storageclass standard -o jsonpath='{.parameters.helperImage}')
    EOF
    flotilla ssh $worker 'cat > /opt/lab-claim.yaml' <<EOF
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: logs}
    spec:
      storageClassName: $namespace
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 100Mi}}
    EOF
    flotilla ssh $worker cat /opt/lab-claim.yaml | kubectl apply -f -
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shop}
    spec:
      selector: {matchLabels: {app: shop}}
      template:
        metadata: {labels: {app: shop}}
        spec:
          nodeSelector: {kubernetes.io/hostname: $worker}
          terminationGracePeriodSeconds: 1
          containers: [{name: main, image: lab/web:v1}]
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: logs}
    spec:
      replicas: 0
      strategy: {type: Recreate}
      selector: {matchLabels: {app: logs}}
      template:
        metadata: {labels: {app: logs}}
        spec:
          nodeSelector: {kubernetes.io/hostname: $worker}
          terminationGracePeriodSeconds: 1
          containers:
          - name: main
            image: lab/web:v1
            command: [sh, -c]
            # Writes 16 files of 50 MiB, and keeps the newest KEEP of them.
            args:
            - |
              for i in \$(seq 16); do
                rm -f /data/chunk-\$((i - \${KEEP:-16}))
                dd if=/dev/urandom of=/data/chunk-\$i bs=1M count=50 conv=fsync 2>/dev/null
                echo "wrote \$((i * 50)) MiB"
                sleep 1
              done
              exec sleep 86400
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: logs}}]
    EOF
    kubectl rollout status deployment/shop --timeout=120s
  cleanUp: |
    kubectl delete storageclass -l flotilla.dev/lab=full-disk
    if [ -s worker ]; then
      flotilla ssh "$(cat worker)" 'rm -f /etc/systemd/system/kubelet.service.d/90-lab.conf /opt/lab-kubelet.env /opt/lab-claim.yaml
        systemctl daemon-reload && systemctl restart kubelet'
    fi
  steps:
    - name: predict
      predict:
        - {name: limited, is: recorded.megabytes <= 100}
        - {name: shop, is: recorded.shopEvicted}
        - {name: recovers, is: "!recorded.pressure"}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}

    - name: trigger
      command: flotilla ssh "$(cat worker)" du -sm "$(kubectl get pv "$(kubectl get pvc logs -o jsonpath='{.spec.volumeName}')" -o jsonpath='{.spec.hostPath.path}')" | cut -f 1
      record:
        - {name: down, value: "true", when: "pods.ready() == 0 && pods.exists(p, p.metadata.labels.app == 'logs' && p.status.?reason.orValue('') == 'Evicted')"}
        # Longer than the transition period and the interval of the kubelet's measurements together.
        - {name: pressure, value: "nodes.named(recorded.worker).is('DiskPressure')", when: now > at.down + 25.0, compare: exact}
        - {name: shopEvicted, value: "pods.exists(p, p.metadata.labels.app == 'shop' && p.is('DisruptionTarget'))", compare: exact}
        - {name: shopPhase, value: "pods.filter(p, p.metadata.labels.app == 'shop' && p.is('DisruptionTarget'))[0].status.phase", compare: exact}
        - {name: running, value: pods.ready(), compare: exact}
        - {name: megabytes, value: int(output)}
      ask:
        - {name: resource, is: "'ephemeral-storage'"}
      waitBefore:
        kubectl get events: '[ -n "$down" ]'
      answers:
        resource: echo "$printed" | sed -n 's/.*low on resource. \([a-z-]*\).*/\1/p' | head -1
      claims:
        - says: "low on resource: ephemeral-storage"
          run: "kubectl get events --field-selector=reason=Evicted | grep -q 'low on resource: ephemeral-storage'"
        - says: doesn't limit
          run: "[ $megabytes -gt 300 ]"

    - name: fix
      done: "pods.size() == 1 && pods.ready() == 1 && !nodes.named(recorded.worker).is('DiskPressure')"

    - name: again
      command: kubectl logs deployment/logs --tail=1
      record:
        - name: written
          value: "true"
          when: >-
            output == 'wrote 800 MiB' &&
            pods.alive().exists(p, p.metadata.labels.app == 'logs' && p.spec.volumes.exists(v, has(v.persistentVolumeClaim)))
        - {name: evicted, value: "pods.filter(p, p.is('DisruptionTarget')).size()", when: now > at.written + 12.0, compare: exact}
        - {name: pressureAgain, value: "nodes.named(recorded.worker).is('DiskPressure')", compare: exact}
      done: recorded.evicted == 0 && !recorded.pressureAgain
