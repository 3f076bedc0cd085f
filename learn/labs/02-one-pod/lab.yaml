apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: one-pod}
spec:
  topic: basics
  level: beginner
  minutes: 10
  shows: pods
  images: [web]
  values:
    port: [8080, 8081, 8090, 9000]
    word: [lima, quito, sevilla, caracas, bogota, oaxaca]
  observe: [pods]
  steps:
    - name: create
      done: |
        pods.named('pair').is('Ready') &&
        pods.named('pair').spec.containers.filter(c, c.volumeMounts.exists(m, m.mountPath == '/notes')).size() == 2
      claims:
        - says: should say `2/2` and `Running`
          run: kubectl get pods | grep -q '^pair  *2/2  *Running'

    - name: predict
      predict:
        - {name: volume, is: recorded.volumeShared}
        - {name: files, is: recorded.filesShared}
        - {name: network, is: recorded.networkShared}

    - name: share
      command: |
        kubectl exec pair -c writer -- sh -c "wget -qO- http://localhost:$port/; test -e /tmp/own && echo written" || true
        kubectl exec pair -c server -- sh -c 'cat /notes/index.html; test -e /tmp/own && echo seen || echo unseen'
      record:
        - {name: networkShared, value: "output.startsWith(my.word)", when: "output.matches('^' + my.word + '\\n(.|\\n)*written\\n')"}
        - {name: volumeShared, value: "output.contains('\\n' + my.word)"}
        - {name: filesShared, value: "output.endsWith('\\nseen')"}
      ask:
        - {name: own, is: recorded.filesShared}
      answers:
        own: kubectl exec pair -c server -- ls /tmp | grep -q own && echo yes || echo no
      claims:
        - says: The containers share the volume and the network namespace
          run: |
            [ "$volumeShared $networkShared $filesShared" = "true true false" ]

    - name: address
      record:
        - {name: ip, value: "pods.named('pair').status.podIP"}
      ask:
        - {name: address, is: recorded.ip}
      answers:
        address: kubectl exec pair -c writer -- hostname -i
      claims:
        - says: Both commands print the same
          run: |
            [ "$(kubectl exec pair -c server -- hostname -i)" = $ip ] && kubectl get pod pair -o wide | grep -q " $ip "
