apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: snapshot-restore}
spec:
  topic: etcd
  level: advanced
  minutes: 20
  needs: {realNodes: true}
  images: [etcd]
  values:
    address: [10.20.30.41, 10.20.30.52, 10.20.30.63, 10.20.30.74, 10.20.30.85]
  observe: [pods]
  # A single-member etcd, and a client that does what every informer does: it lists once, watches from there, and relists only if
  # etcd reports that the revision was compacted.
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: etcd}
    spec: {selector: {app: etcd}, ports: [{port: 2379}]}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: etcd}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: etcd}
    spec:
      strategy: {type: Recreate}
      selector: {matchLabels: {app: etcd}}
      template:
        metadata: {labels: {app: etcd}}
        spec:
          runtimeClassName: process
          containers:
          - name: etcd
            image: lab/etcd:v1
            # Restored data replaces the old data at the next start.
            command: [sh, -euc]
            args:
            - |
              if test -d /data/restored; then
                rm -rf /data/etcd
                mv /data/restored /data/etcd
              fi
              exec etcd --data-dir=/data/etcd --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://etcd:2379
            readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 1, timeoutSeconds: 5}
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: etcd}}]
    EOF
    kubectl rollout status deployment etcd --timeout=120s
    kubectl exec deployment/etcd -- etcdctl put address 10.20.30.1
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: proxy}
    spec:
      runtimeClassName: process
      terminationGracePeriodSeconds: 0
      containers:
      - name: proxy
        image: lab/etcd:v1
        env: [{name: ETCDCTL_ENDPOINTS, value: "http://etcd:2379"}]
        workingDir: /state
        command: [sh, -c]
        args:
        - |
          number() { sed -n "s/.*\"\$1\":\([0-9]*\).*/\1/p"; }
          while :; do
            if ! test -s revision; then
              etcdctl get address -w json > list || { sleep 1; continue; }
              etcdctl get address --print-value-only > address || { sleep 1; continue; }
              number revision < list > revision
              echo "Read everything: the site is at \$(cat address), revision \$(cat revision)."
            fi
            etcdctl watch address --rev=\$((\$(cat revision) + 1)) -w json 2>&1 | while read -r line; do
              case \$line in
              *compacted*) echo "The past is gone."; : > revision ;;
              *mod_revision*)
                echo "\$line" | sed 's/.*"value":"\([^"]*\)".*/\1/' | base64 -d > address
                echo "\$line" | number mod_revision > revision
                echo "The site has moved to \$(cat address), revision \$(cat revision)." ;;
              esac
            done
            sleep 1
          done
        volumeMounts: [{name: state, mountPath: /state}]
      volumes: [{name: state, emptyDir: {}}]
    EOF
    until kubectl exec proxy -- test -s revision; do sleep 1; done
  steps:
    - name: backup
      command: kubectl exec deployment/etcd -- sh -c 'test -s /data/backup && etcdctl get none -w json' | sed 's/.*"revision":\([0-9]*\).*/\1/'
      record:
        - {name: saved, value: int(output)}
      solution: kubectl exec deployment/etcd -- etcdctl snapshot save /data/backup

    - name: move
      # The addresses and revisions in etcd and in the proxy.
      command: &both |
        kubectl exec proxy -- sh -ec '
          etcdctl get address --print-value-only
          etcdctl get none -w json | sed "s/.*\"revision\":\([0-9]*\).*/\1/"
          cat address
          echo
          cat revision' | grep . | tr '\n' ' '
      record:
        - {name: known, value: "int(output.split(' ')[3])", when: "int(output.split(' ')[3]) >= recorded.saved + 5"}
      ask:
        - {name: site, is: "'10.20.30.6'"}
      solution: |
        for i in 2 3 4 5 6; do kubectl exec deployment/etcd -- etcdctl put address 10.20.30.$i; done
        sleep 2
        answer site="$(kubectl exec proxy -- cat address)"

    - name: restore
      command: *both
      predict:
        - {name: notices, is: recorded.notices}
      record:
        - {name: moved, value: "int(output.split(' ')[1])", when: "output.split(' ')[0] == my.address && int(output.split(' ')[1]) < recorded.known"}
        # Compare revisions, because the learner may have written the address before the restart, too.
        - {name: notices, value: "int(output.split(' ')[3]) == recorded.moved", when: now > at.moved + 8.0}
        - {name: waits, value: "int(output.split(' ')[3])"}
        - {name: believed, value: "output.split(' ')[2]"}
      solution: |
        answer notices=yes
        kubectl exec deployment/etcd -- etcdutl snapshot restore /data/backup --data-dir=/data/restored
        kubectl rollout restart deployment etcd
        kubectl rollout status deployment etcd
        kubectl exec deployment/etcd -- etcdctl put address $address
      claims:
        - says: There is no error
          run: |
            [ $notices = false ] && ! kubectl logs proxy | grep 'past is gone'

    - name: bump
      command: *both
      record:
        - {name: raised, value: "int(output.split(' ')[1])", when: "int(output.split(' ')[1]) > 1000"}
        - {name: reads, value: "true", when: "output.split(' ')[0] == my.address && output.split(' ')[2] == my.address"}
      solution: |
        kubectl exec deployment/etcd -- etcdutl snapshot restore /data/backup --data-dir=/data/restored --bump-revision=1000000 --mark-compacted
        kubectl rollout restart deployment etcd
        kubectl rollout status deployment etcd
        kubectl exec deployment/etcd -- etcdctl put address $address
      claims:
        - says: got a compaction error, and relisted
          run: kubectl logs proxy --tail=5 | grep -q 'past is gone'
