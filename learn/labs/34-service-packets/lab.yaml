apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: service-packets}
spec:
  topic: applications
  level: advanced
  minutes: 25
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods, services]
  values:
    app: [shop, news, mail, wiki, forum]
  setUp: |
    flotilla status | sed -n 's/^Proxy mode: \([a-z]*\).*/\1/p' > proxy-mode
    flotilla up --proxy-mode userspace
    kubectl create deployment $app --image=lab/web:v1 --replicas=2
    kubectl expose deployment $app --port=80
    kubectl run client --image=lab/web:v1 --overrides='{"spec": {"nodeName": "worker1"}}'
    kubectl rollout status deployment/$app --timeout=120s
    kubectl wait pod/client --for=condition=Ready --timeout=120s
  cleanUp: flotilla up --proxy-mode "$(cat proxy-mode)"
  steps:
    - name: route
      record:
        - {name: address, value: services.named(my.app).spec.clusterIP}
      ask:
        - {name: device, is: "'services0'"}
      answers:
        device: flotilla ssh worker1 ip route get $address | sed -n 's/.* dev \([a-z0-9]*\).*/\1/p'
      claims:
        - says: the node routes all cluster IPs to `services0`
          run: flotilla ssh worker1 ip route get $address | grep -q 'dev services0'

    - name: relay
      command: kubectl exec client -- timeout 2 wget -qO- http://$(kubectl get service $app -o jsonpath={.spec.clusterIP})/ >/dev/null 2>&1 && echo yes || echo no
      predict:
        - {name: relayed, is: recorded.relayed}
      record:
        - {name: paused, value: "true", when: "components.exists(c, c.component == 'kube-proxy' && c.node == 'worker1' && c.state == 'paused')"}
        - {name: relayed, value: output == 'yes', when: now > at.paused + 6.0}
      mayFail: [wget]
      claims:
        - says: so the connection hung
          run: |
            [ $relayed = false ]

    - name: kernel
      command: |
        flotilla ssh worker1 nft list table ip kube-proxy >/dev/null
        kubectl exec client -- timeout 2 wget -qO- http://$(kubectl get service $app -o jsonpath={.spec.clusterIP})/ >/dev/null 2>&1 && echo yes || echo no
      done: output == 'yes'
      ask:
        - {name: replies, is: "'pod'"}
      answers:
        replies: echo pod
      claims:
        - says: rewrite the destination to its address
          run: |
            pods=$(kubectl get pods -l app=$app -o 'jsonpath={.items[*].status.podIP}' | tr ' ' '|')
            flotilla ssh worker1 grep dst=$address /proc/net/nf_conntrack | grep -qE "dport=80 .*src=($pods) "
        - says: shows the addresses that it chooses from
          run: flotilla ssh worker1 nft list map ip kube-proxy endpoints | grep -qF "$(kubectl get pods -l app=$app -o 'jsonpath={.items[0].status.podIP}') . 80"

    - name: again
      command: kubectl exec client -- timeout 2 wget -qO- http://$(kubectl get service $app -o jsonpath={.spec.clusterIP})/ >/dev/null 2>&1 && echo yes || echo no
      predict:
        - {name: translated, is: recorded.translated}
      record:
        - {name: pausedAgain, value: "true", when: "components.exists(c, c.component == 'kube-proxy' && c.node == 'worker1' && c.state == 'paused')"}
        - {name: translated, value: output == 'yes', when: now > at.pausedAgain + 3.0}
        - {name: oldPods, value: "pods.filter(p, p.metadata.name != 'client').map(p, p.metadata.name)"}
      claims:
        - says: no packet passes through it
          run: |
            [ $translated = true ]

    - name: stale
      command: kubectl exec client -- timeout 2 wget -qO- http://$(kubectl get service $app -o jsonpath={.spec.clusterIP})/ >/dev/null 2>&1 && echo yes || echo no
      predict:
        - {name: stale, is: recorded.stale}
      record:
        - {name: replaced, value: "true", when: "pods.ready() == 3 && pods.all(p, !(p.metadata.name in recorded.oldPods))"}
        - {name: stale, value: output == 'yes', when: now > at.replaced + 6.0}
      mayFail: [wget]
      claims:
        - says: still have the old ones
          run: |
            [ $stale = false ]
