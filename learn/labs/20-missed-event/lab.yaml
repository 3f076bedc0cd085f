apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: missed-event}
spec:
  topic: etcd
  level: intermediate
  minutes: 15
  shows: nodes
  images: [etcd]
  values:
    moved: [alba, brisa, cometa]
    platform: [7, 8, 9, 11, 12]
    cancelled: [duero, estrella, faro, gaviota]
  # API servers compact etcd every five minutes. A new cluster has not been compacted yet.
  setUp: |
    flotilla etcdctl compaction "$(flotilla etcdctl get none -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')"
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: station}
    spec:
      runtimeClassName: process
      containers:
      - name: etcd
        image: lab/etcd:v1
        command: [etcd, --data-dir=/data/etcd]
        readinessProbe: {exec: {command: [etcdctl, endpoint, health]}, periodSeconds: 2, timeoutSeconds: 10}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
    EOF
    kubectl wait pod/station --for=condition=Ready --timeout=120s
    kubectl exec station -- sh -euc '
      platform=1
      for train in alba brisa cometa duero estrella faro gaviota; do
        etcdctl put train/$train $platform
        platform=$((platform % 4 + 1))
      done'
  steps:
    - name: board
      command: kubectl exec station -- etcdctl get none -w json | sed 's/.*"revision":\([0-9]*\).*/\1/'
      record:
        - {name: revision, value: int(output)}
      ask:
        - {name: revision, is: recorded.revision}
      answers:
        revision: kubectl exec station -- etcdctl get none -w json | sed 's/.*"revision":\([0-9]*\).*/\1/'
      claims:
        - says: the first train had 2
          run: |
            [ $revision = 8 ]

    - name: away
      # The station moves a train, once.
      command: |
        kubectl exec station -- sh -c "etcdctl get train/$moved --print-value-only | grep -qx $platform || etcdctl put train/$moved $platform" >/dev/null
        kubectl exec station -- etcdctl get train/$moved --print-value-only
      record:
        - {name: changed, value: "true", when: output == string(my.platform)}
      ask:
        - {name: train, is: "[my.moved, 'train/' + my.moved]"}
        - {name: platform, is: my.platform}
      answers:
        train: kubectl exec station -- timeout 2 etcdctl watch train/ --prefix --rev=9 | sed -n 's/^train.//p'
        platform: kubectl exec station -- timeout 2 etcdctl watch train/ --prefix --rev=9 | tail -n 1

    - name: longer
      # The station cancels a train and compacts its history, once. Then all events since the beginning are requested.
      command: |
        kubectl exec station -- sh -euc "
          if test \$(etcdctl del train/$cancelled) = 1; then
            etcdctl put clock late
            etcdctl compaction \$(etcdctl get clock -w json | sed 's/.*\"revision\":\([0-9]*\).*/\1/')
          fi >/dev/null
          timeout 5 etcdctl watch train/ --prefix --rev=9 2>&1 || true"
      predict:
        - {name: told, is: recorded.told}
      record:
        - {name: told, value: output.contains('DELETE'), when: output != ''}
      ask:
        - {name: reason, is: "['compacted', 'has been compacted', 'required revision has been compacted', 'etcdserver: mvcc: required revision has been compacted', 'compaction', 'compactada', 'compactado', 'compactación']"}
      mayFail: [etcdctl watch]
      answers:
        reason: kubectl exec station -- timeout 5 etcdctl watch train/ --prefix --rev=9 2>&1 | sed -n 's/.*been \(compacted\).*/\1/p'
      claims:
        - says: etcd can't send events that it has compacted
          run: |
            [ $told = false ]

    - name: ghost
      ask:
        - {name: ghost, is: "[my.cancelled, 'train/' + my.cancelled]"}
      answers:
        ghost: |
          for train in alba brisa cometa duero estrella faro gaviota; do
            kubectl exec station -- etcdctl get train/$train | grep -q . || echo $train
          done
      claims:
        - says: the new one has six
          run: |
            [ $(kubectl exec station -- etcdctl get train/ --prefix | grep -c ^train) = 6 ]

    - name: kubernetes
      ask:
        - {name: error, is: "'Expired'"}
      mayFail: [resourceVersion=1]
      answers:
        error: kubectl get --raw "/api/v1/namespaces/$namespace/pods?resourceVersion=1&resourceVersionMatch=Exact" 2>&1 | sed -n 's/.*(\(.*\)).*/\1/p'
