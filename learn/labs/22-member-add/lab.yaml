apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: member-add}
spec:
  topic: etcd
  level: advanced
  minutes: 20
  shows: nodes
  needs: {realNodes: true}
  images: [etcd]
  values:
    member: [lima, quito, bogota, madrid, sevilla]
    stock: [17, 23, 38, 46, 59, 64, 72, 85]
  observe: [pods, deployments]
  # A separate etcd cluster in pods, so that the learner can't damage the cluster's own data.
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: etcd}
    spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: etcd}, ports: [{port: 2380}]}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: etcd, labels: {app: etcd}}
    spec:
      runtimeClassName: process
      containers:
      - name: etcd
        image: lab/etcd:v1
        command: [etcd]
        args:
        - --name=etcd
        - --data-dir=/data/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --advertise-client-urls=http://etcd:2379
        - --listen-peer-urls=http://0.0.0.0:2380
        - --initial-advertise-peer-urls=http://etcd:2380
        - --initial-cluster=etcd=http://etcd:2380
        readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 2}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: $member}
    spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: $member}, ports: [{port: 2380}]}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: $member}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $member}
    spec:
      replicas: 0
      strategy: {type: Recreate}
      selector: {matchLabels: {app: $member}}
      template:
        metadata: {labels: {app: $member}}
        spec:
          runtimeClassName: process
          containers:
          - name: etcd
            image: lab/etcd:v1
            command: [etcd]
            env: [{name: PORT, value: "2380"}]
            args:
            - --name=$member
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$member:2379
            - --listen-peer-urls=http://0.0.0.0:\$(PORT)
            - --initial-advertise-peer-urls=http://$member:\$(PORT)
            - --initial-cluster=etcd=http://etcd:2380,$member=http://$member:\$(PORT)
            - --initial-cluster-state=existing
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: $member}}]
    EOF
    kubectl wait pod/etcd --for=condition=Ready --timeout=120s
    kubectl exec etcd -- etcdctl put stock $stock
  steps:
    - name: predict
      predict:
        - {name: works, is: recorded.worked}

    - name: typo
      # The port of the member that has never run.
      command: &port |
        kubectl exec etcd -- wget -qO- --post-data='{}' http://127.0.0.1:2379/v3/cluster/member/list |
          tr '{' '\n' | grep -v '"name"' | sed -n 's/.*"peerURLs":\["http:[^:]*:\([0-9]*\)".*/\1/p'
      record:
        - {name: port, value: output, when: output != ''}
        - {name: worked, value: "pods.named('etcd').is('Ready')", when: now > at.port + 8.0}
      mayFail: [get stock]
      claims:
        - says: Even reads fail
          run: |
            [ $worked = false ] && ! kubectl exec etcd -- etcdctl --command-timeout=2s get stock

    - name: undo
      ask:
        - {name: majority, is: "2"}
      blanks:
        ID: echo "$printedBefore" | sed -n 's/^Member *\([0-9a-f]*\) added.*/\1/p'
      mayFail: [member remove]
      answers:
        majority: echo 2

    - name: join
      record:
        - {name: joined, value: "true", when: "pods.named('etcd').is('Ready') && pods.filter(p, p.metadata.name != 'etcd').ready() == 1"}
        - {name: outage, value: at.joined - at.port}
      claims:
        - says: etcd can also be restarted with `--force-new-cluster`
          run: kubectl exec etcd -- etcd --help 2>&1 | grep -q -e --force-new-cluster

    - name: remove
      command: kubectl exec etcd -- etcdctl member list
      done: "!output.contains(my.member) && output.contains('etcd') && pods.named('etcd').is('Ready') && pods.alive().size() == 1"
      blanks:
        ID: echo "$printed" | sed -n "s/, started, $member.*//p"

    - name: learner
      predict:
        - {name: again, is: recorded.workedAgain}
      command: *port
      record:
        - {name: learnerPort, value: output, when: "!(output in ['', '2380'])"}
        - {name: workedAgain, value: "pods.named('etcd').is('Ready')", when: now > at.learnerPort + 8.0}
      done: recorded.workedAgain
      claims:
        - says: A learner doesn't count toward quorum
          run: |
            [ $workedAgain = true ]

    - name: data
      ask:
        - {name: stock, is: my.stock}
      answers:
        stock: kubectl exec etcd -- etcdctl get stock --print-value-only
