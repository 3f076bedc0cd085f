apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: local-and-shared-storage}
spec:
  topic: applications
  level: intermediate
  minutes: 20
  shows: pods
  needs: {workers: 2, realNodes: true}
  images: [web]
  observe: [pods, persistentvolumeclaims, nodes]
  values:
    word: [lima, quito, sevilla, caracas, bogota, oaxaca]
  setUp: |
    rm -f home
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: files}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: files}
    spec:
      selector: {matchLabels: {app: files}}
      template:
        metadata: {labels: {app: files}}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: files
            image: lab/web:v1
            command: [httpd, -f, -p, "80", -h, /data]
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: files}}]
    EOF
    kubectl rollout status deployment/files --timeout=120s
    kubectl exec deployment/files -- sh -c "echo $word > /data/index.html"
    kubectl get pods -o 'jsonpath={.items[0].spec.nodeName}' > home
  cleanUp: if [ -s home ]; then kubectl uncordon $(cat home); fi
  steps:
    - name: scale
      predict:
        - {name: running, is: recorded.running}
      record:
        - {name: home, value: "pods[0].spec.nodeName"}
        - name: away
          value: "nodes.filter(n, n.metadata.name != recorded.home && !('node-role.kubernetes.io/control-plane' in n.metadata.labels))[0].metadata.name"
        - {name: running, value: pods.ready(), when: pods.ready() == 3}
      claims:
        - says: all on {{home}}
          run: |
            [ $(kubectl get pods --field-selector spec.nodeName=$home -o name | wc -l) = 3 ]
        - says: "`Node Affinity` in `kubectl describe pv`"
          run: kubectl describe pv $(kubectl get pvc files -o jsonpath={.spec.volumeName}) | grep -A3 'Node Affinity' | grep -q $home

    - name: cordon
      predict:
        - {name: moves, is: recorded.moved}
      record:
        - {name: evicted, value: "true", when: "nodes.named(recorded.home).spec.?unschedulable.orValue(false) && pods.size() == 3 && pods.all(p, p.spec.?nodeName.orValue('') != recorded.home)"}
        - {name: moved, value: pods.ready() > 0, when: now > at.evicted + 3.0}
      claims:
        - says: don't match the volume's node affinity
          run: |
            [ $moved = false ] && kubectl describe pods --show-events | grep -q "didn't match PersistentVolume's node affinity"

    - name: many
      predict:
        - {name: bound, is: recorded.bound}
      record:
        - {name: requested, value: "true", when: "pods.exists(p, p.metadata.name == 'writer')"}
        - {name: bound, value: "persistentvolumeclaims.named('shared').status.phase == 'Bound'", when: now > at.requested + 4.0}
      claims:
        - says: with the event `ProvisioningFailed`
          run: |
            [ $bound = false ] && kubectl describe pvc shared | grep -q ProvisioningFailed

    - name: serve
      command: kubectl exec reader -- timeout 2 wget -qO- http://files/
      done: output == my.word && pods.named('reader').spec.nodeName != recorded.home
