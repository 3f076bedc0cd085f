apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: services}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: workloads
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    replicas: [2, 4, 5]
  observe: [pods, services]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1 --replicas=$replicas
    kubectl create deployment visitor --image=lab/web:v1
    kubectl rollout status deployment/$app --timeout=120s
    kubectl rollout status deployment/visitor --timeout=120s
  steps:
    - name: expose
      record:
        - name: address
          value: services.named(my.app).spec.clusterIP
          when: >-
            services.exists(s, s.metadata.name == my.app && s.spec.type == 'NodePort' && s.spec.selector.app == my.app &&
            s.spec.ports[0].port == 80 && s.spec.ports[0].targetPort == 80)
      ask:
        - {name: address, is: recorded.address}
      answers:
        address: kubectl get service $app -o jsonpath='{.spec.clusterIP}'
      claims:
        - says: It begins with `10.`
          run: echo $address | grep -q '^10\.'

    - name: predict
      predict:
        - {name: share, is: recorded.share, within: 10, unit: percent}

    - name: ask
      probes: [{name: site, everyMs: 20, http: {service: "$app"}}]
      record:
        - {name: requests, value: probe.site.ok, when: probe.site.ok >= 500 && probe.site.answers.size() > 1}
        - name: share
          value: 100.0 * double(probe.site.answers[probe.site.answers.map(text, text)[0]]) / double(probe.site.ok)
      ask:
        - {name: pods, is: my.replicas}
      answers:
        pods: echo $replicas

    - name: name
      command: kubectl exec deployment/visitor -- timeout 2 wget -qO- http://$app/
      record:
        - {name: fullName, value: "my.app + '.lab-services.svc.cluster.local'", when: "output.startsWith('v1 ' + my.app)"}
      ask:
        - {name: name, is: recorded.fullName}
      answers:
        name: kubectl exec deployment/visitor -- nslookup $app.lab-services.svc.cluster.local | sed -n 's/^Name:[[:space:]]*//p' | head -1
      claims:
        - says: From another namespace you would use
          run: kubectl exec deployment/visitor -- timeout 2 wget -qO- http://$app.lab-services/

    - name: headless
      predict:
        - {name: addresses, is: recorded.addresses}
      command: |
        kubectl exec deployment/visitor -- nslookup $app-pods.lab-services.svc.cluster.local | sed '1,/^$/d' | grep -c ^Address
      record:
        - name: addresses
          value: int(output)
          when: >-
            services.exists(s, s.metadata.name == my.app + '-pods' && s.spec.clusterIP == 'None' && s.spec.selector.app == my.app) &&
            int(output) > 0
      claims:
        - says: one for each ready pod
          run: |
            [ $addresses = $replicas ]
