apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: isolation}
spec:
  topic: applications
  level: intermediate
  minutes: 20
  shows: workloads
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    who: [ana, luis, marta, pablo, irene]
    limit: [2, 3, 4]
  observe: [pods, replicasets, serviceaccounts, resourcequotas, networkpolicies]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1
    kubectl expose deployment $app --port=80
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: quota
      predict:
        - {name: pods, is: recorded.pods}
      record:
        - name: hard
          value: my.limit
          when: "resourcequotas.exists(q, q.status.hard.exists(key, key in ['pods', 'count/pods'] && q.status.hard[key] == string(my.limit)))"
        - {name: pods, value: pods.ready(), when: "pods.ready() == my.limit && replicasets.exists(r, r.is('ReplicaFailure'))"}
      ask:
        - {name: quota, is: "'small'"}
      answers:
        quota: |
          until flotilla why deployment/$app | grep -q 'exceeded quota'; do sleep 1; done
          flotilla why deployment/$app | sed -n 's/.*exceeded quota: \([a-z]*\).*/\1/p' | head -1
      claims:
        - says: The API server rejected the extra pods at admission
          run: kubectl get events --field-selector reason=FailedCreate | grep -q 'exceeded quota'
        - says: Find out why there aren't more
          run: flotilla why deployment/$app | grep -q quota

    - name: nobody
      predict:
        - {name: may, is: recorded.may}
      record:
        - {name: account, value: my.who, when: "serviceaccounts.exists(a, a.metadata.name == my.who)"}
        - {name: may, value: output == 'yes', when: "output in ['yes', 'no'] && now > at.account + 0.8"}
      command: kubectl auth can-i list pods --as=system:serviceaccount:$namespace:$who || true
      mayFail: [can-i list pods]
      claims:
        - says: The answer was "no"
          run: |
            [ $may = false ]

    - name: allow
      predict:
        - {name: secrets, is: recorded.secrets}
      # It prints nothing while the binding grants too much, or to too many.
      command: |
        if kubectl auth can-i list pods -n default --as=system:serviceaccount:$namespace:$who >/dev/null ||
          kubectl auth can-i delete pods --as=system:serviceaccount:$namespace:$who >/dev/null ||
          kubectl auth can-i list pods --as=system:serviceaccount:$namespace:default >/dev/null; then exit 0; fi
        kubectl auth can-i list pods --as=system:serviceaccount:$namespace:$who || true
        kubectl auth can-i list secrets --as=system:serviceaccount:$namespace:$who || true
      record:
        - {name: secrets, value: "output.endsWith('yes')", when: "output.startsWith('yes')"}
      mayFail: [can-i list secrets]
      claims:
        - says: can now read pods, but not Secrets
          run: |
            [ $secrets = false ]
        - says: These permissions apply only in this namespace
          run: kubectl auth can-i list pods -n default --as=system:serviceaccount:$namespace:$who | grep -q ^no

    - name: network
      command: |
        kubectl exec deployment/$app -- timeout 3 wget -qO- http://$(kubectl get service $app -o jsonpath='{.spec.clusterIP}')/ >/dev/null 2>&1 && echo open || echo closed
      record:
        - name: closed
          value: output
          when: >-
            output == 'closed' &&
            networkpolicies.exists(p, p.spec.?podSelector.orValue({}).size() == 0 && 'Ingress' in p.spec.policyTypes && !has(p.spec.ingress))
      mayFail: [wget]
      claims:
        - says: A pod can always reach itself
          run: kubectl exec deployment/$app -- sh -c 'timeout 2 wget -qO- http://$(hostname -i)/'
