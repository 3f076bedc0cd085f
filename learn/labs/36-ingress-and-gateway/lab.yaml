apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: ingress-and-gateway}
spec:
  topic: applications
  level: intermediate
  minutes: 25
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods]
  values:
    site: [shop, news, mail, wiki, forum]
  setUp: |
    kubectl create deployment stable --image=lab/web:v1
    kubectl create deployment canary --image=lab/web:v2
    kubectl expose deployment stable --port=80
    kubectl expose deployment canary --port=80
    kubectl run client --image=lab/web:v1
    kubectl wait deployment/stable deployment/canary --for=condition=Available --timeout=120s
    kubectl wait pod/client --for=condition=Ready --timeout=120s
  steps:
    - name: ingress
      command: |
        kubectl exec client -- timeout 2 wget -qO- --header "Host: $site.example.com" http://ingress.kube-system/
      done: output.startsWith('v1 ')
      ask:
        - {name: status, is: "404"}
      mayFail: [other.example.com]
      answers:
        status: echo "$printed" | sed -n 's/.*HTTP.1.1 \([0-9]*\).*/\1/p'
      claims:
        - says: the proxy chose by their `Host` header
          run: |
            kubectl exec client -- timeout 2 wget -qO- --header "Host: other.example.com" http://ingress.kube-system/ 2>&1 | grep -q 404

    - name: gateway
      command: kubectl get gateway web -o 'jsonpath={.status.conditions[?(@.type=="Programmed")].status}'
      done: output == 'True'
      claims:
        - says: The Gateway has an address of its own
          run: kubectl get gateway web -o 'jsonpath={.status.addresses[0].value}' | grep -q .

    - name: typo
      command: |
        kubectl get httproute web -o yaml | grep -q BackendNotFound
        sleep 1
        kubectl exec client -- sh -c "for i in \$(seq 100); do timeout 2 wget -qO- --header 'Host: $site.example.com' http://gateway-$namespace-web.kube-system/ 2>&1; done" | grep -c ' 500'
      predict:
        - {name: failing, is: recorded.failing, within: 12, unit: percent}
      record:
        - {name: failing, value: int(output), when: int(output) > 0}
      ask:
        - {name: reason, is: "'BackendNotFound'"}
      answers:
        reason: echo "$printed" | grep -B 2 'type. ResolvedRefs' | sed -n 's/.*reason. //p'
      claims:
        - says: doesn't give the missing backend's share to the other one
          run: |
            [ $failing -gt 5 ] && [ $failing -lt 50 ]

    - name: canary
      command: |
        kubectl get httproute web -o yaml | grep -q 'name: canary'
        sleep 1
        kubectl exec client -- sh -c "for i in \$(seq 100); do timeout 2 wget -qO- --header 'Host: $site.example.com' http://gateway-$namespace-web.kube-system/ 2>&1; done" | grep -c '^v2 '
      record:
        - {name: share, value: int(output), when: int(output) >= 12 && int(output) <= 38}
      claims:
        - says: Weights apply to each **request**
          run: |
            [ $share -gt 5 ] && [ $share -lt 50 ]
