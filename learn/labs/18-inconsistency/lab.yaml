apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: inconsistency}
spec:
  topic: etcd
  level: advanced
  minutes: 20
  shows: nodes
  needs: {realNodes: true}
  images: [etcd]
  values:
    liar: [etcd-0, etcd-1, etcd-2]
    before: [112, 125, 131, 144, 158]
    after: [17, 23, 38, 46, 59]
  observe: [pods]
  # A separate etcd cluster. Each member is restored from a backup before it starts, and the backup of `liar` lacks one write. The
  # second template is for replacement pods.
  setUp: |
    all=etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: etcd}
    spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: etcd}, ports: [{port: 2380}]}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: etcd}
    spec:
      replicas: 3
      serviceName: etcd
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete}
      selector: {matchLabels: {app: etcd}}
      template:
        metadata: {labels: {app: etcd}, annotations: {kubectl.kubernetes.io/default-container: etcd}}
        spec:
          runtimeClassName: process
          initContainers:
          - name: data
            image: lab/etcd:v1
            command:
            - sh
            - -euc
            - |
              etcd --data-dir=/data/first & first=\$!
              until etcdctl put stock $before; do sleep 0.2; done
              test \$HOSTNAME = $liar || etcdctl put stock $after
              etcdctl put shop open
              etcdctl snapshot save /data/backup
              kill \$first
              etcdutl snapshot restore /data/backup --data-dir=/data/etcd --name=\$HOSTNAME \
                --initial-cluster=$all --initial-advertise-peer-urls=http://\$HOSTNAME.etcd:2380
            volumeMounts: [{name: data, mountPath: /data}]
          containers:
          - name: etcd
            image: lab/etcd:v1
            command: [etcd]
            env: [{name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
            args:
            - --name=\$(NAME)
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://\$(NAME).etcd:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://\$(NAME).etcd:2380
            - --initial-cluster=$all
            - --initial-cluster-state=existing
            readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 2, timeoutSeconds: 5}
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, emptyDir: {}}]
    EOF
    until kubectl wait pod -l app=etcd --for=condition=Ready --timeout=180s; do sleep 1; done
    kubectl patch statefulset etcd --type=json -p '[{"op": "remove", "path": "/spec/template/spec/initContainers"}]'
  steps:
    - name: health
      ask:
        - {name: healthy, is: "3"}
        - {name: answers, is: "2"}
      answers:
        healthy: echo "$printed" | grep -c 'is healthy'
        answers: for i in 0 1 2; do kubectl exec etcd-$i -- etcdctl get stock --print-value-only; done | sort -u | wc -l
      claims:
        - says: All three are "healthy"
          run: |
            [ $(kubectl exec etcd-0 -- etcdctl endpoint health --cluster 2>&1 | grep -c 'is healthy') = 3 ]

    - name: hashes
      command: kubectl exec etcd-0 -- etcdctl endpoint hashkv --cluster
      record:
        - name: hashes
          value: output.replace('\n', '; ')
          when: output.contains('etcd-0') && output.contains('etcd-1') && output.contains('etcd-2')
      ask:
        - {name: liar, is: my.liar}
      answers:
        liar: |
          hashes="$(kubectl exec etcd-0 -- etcdctl endpoint hashkv --cluster)"
          odd="$(echo "$hashes" | cut -d' ' -f2 | sort | uniq -u)"
          echo "$hashes" | sed -n "s/^http:..\(etcd-.\).* $odd$/\1/p"

    - name: write
      predict:
        - {name: heals, is: recorded.heals}
      # The number of different hashes, after the learner's write has been replicated to all members.
      command: |
        if kubectl exec $liar -- etcdctl get sale --print-value-only | grep -q .; then
          kubectl exec $liar -- etcdctl endpoint hashkv --cluster | cut -d' ' -f2 | sort -u | wc -l
        fi
      record:
        - {name: heals, value: output == '1', when: output != ''}
      claims:
        - says: applies each new entry to data that was wrong before
          run: |
            [ $heals = false ]

    - name: remove
      command: |
        for i in 0 1 2; do
          test etcd-$i = $liar || { kubectl exec etcd-$i -- etcdctl member list; break; }
        done
      done: "output.contains('started') && !output.contains(my.liar)"
      blanks:
        MEMBER: &intact if [ $liar = etcd-0 ]; then echo etcd-1; else echo etcd-0; fi
        ID: echo "$printed" | sed -n "s/, started, $liar.*//p"

    - name: replace
      # How many members have which hash, once all three can vote.
      command: |
        if [ $liar = etcd-0 ]; then intact=etcd-1; else intact=etcd-0; fi
        [ "$(kubectl exec $intact -- etcdctl member list | grep -c 'false$')" = 3 ]
        kubectl exec $intact -- etcdctl endpoint hashkv --cluster | cut -d' ' -f2 | sort | uniq -c | sed 's/^ *//'
      record:
        - {name: hash, value: "output.replace('3 ', '')", when: "output.startsWith('3 ') && pods.ready() == 3"}
      blanks:
        MEMBER: *intact
      waitBefore:
        hashkv: kubectl wait pod $liar --for=condition=Ready --timeout=5s
      claims:
        - says: Flotilla's etcd has neither check
          run: |
            kubectl exec etcd-0 -- etcd --help 2>&1 | grep -i 'data corruption' | grep -q 'only false'
            ! kubectl exec etcd-0 -- etcd --help 2>&1 | grep -e corrupt-check-time
