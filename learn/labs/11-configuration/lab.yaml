apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: configuration}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: pods
  images: [web]
  values:
    password: [tortuga-71, volcan-28, guitarra-54, mercado-93, lechuza-36]
    language: [en, fr, pt, it]
  observe: [pods]
  setUp: |
    kubectl create secret generic database --from-literal=password=$password
    kubectl create configmap settings --from-literal=LANGUAGE=es
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shop}
    spec:
      selector: {matchLabels: {app: shop}}
      template:
        metadata: {labels: {app: shop}}
        spec:
          containers: [{name: web, image: "lab/web:v1", envFrom: [{configMapRef: {name: settings}}]}]
    EOF
    kubectl rollout status deployment/shop --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: changes, is: recorded.changed}

    - name: change
      command: |
        kubectl get configmap settings -o jsonpath='{.data.LANGUAGE}'
        kubectl exec deployment/shop -- sh -c 'echo " $LANGUAGE"'
      record:
        - {name: written, value: my.language, when: "output.startsWith(my.language + ' ')"}
        - {name: changed, value: output.endsWith(my.language), when: now > at.written + 1.5}
      claims:
        - says: the container still has the old one
          run: |
            [ $changed = false ]

    - name: restart
      command: kubectl exec deployment/shop -- sh -c 'echo "$LANGUAGE"'
      done: |
        output == my.language &&
        !pods.alive().exists(p, p.spec.containers[0].?env.orValue([]).exists(e, e.name == 'LANGUAGE' && has(e.value)))

    - name: secret
      ask:
        - {name: password, is: my.password}
      answers:
        password: kubectl get secret database -o jsonpath='{.data.password}' | base64 -d
      claims:
        - says: the role `view` leaves Secrets out
          run: kubectl get clusterrole view -o yaml | grep -q ' pods$' && ! kubectl get clusterrole view -o yaml | grep -q ' secrets$'

    - name: disk
      predict:
        - {name: readable, is: recorded.found > 0}
      command: flotilla ssh cp1 "grep -rla $(printf %s "$password" | base64) /var/lib/etcd | wc -l"
      record:
        - {name: found, value: int(output)}
      ask:
        - {name: files, is: recorded.found}
      answers:
        files: flotilla ssh cp1 "grep -rla $(printf %s "$password" | base64) /var/lib/etcd | wc -l"
      claims:
        - says: Anyone with access to the disk or a backup can read it
          run: |
            [ $found -gt 0 ]
