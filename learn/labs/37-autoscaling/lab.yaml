apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: autoscaling}
spec:
  topic: applications
  level: intermediate
  minutes: 20
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods, deployments, horizontalpodautoscalers]
  values:
    app: [shop, news, mail, wiki, forum]
    most: [3, 4]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1
    kubectl expose deployment $app --port=80
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: load}
    spec:
      replicas: 0
      selector: {matchLabels: {app: load}}
      template:
        metadata: {labels: {app: load}}
        spec:
          terminationGracePeriodSeconds: 0
          containers:
          - name: load
            image: lab/web:v1
            command: [sh, -c, "while true; do wget -qO /dev/null http://$app/; sleep 0.005; done"]
    EOF
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: create
      done: "horizontalpodautoscalers[0].status.conditions.exists(c, c.message.contains('missing request'))"
      ask:
        - {name: missing, is: "'request'"}
      answers:
        missing: echo request
      claims:
        - says: The target stays `<unknown>`
          run: kubectl get hpa | grep -q '<unknown>/50%'

    - name: load
      predict:
        - {name: up, is: recorded.up, within: 20, unit: seconds}
      record:
        - {name: loaded, value: "true", when: "deployments.named('load').spec.replicas > 0"}
        - name: up
          value: int(now - at.loaded)
          when: deployments.named(my.app).spec.replicas == my.most && horizontalpodautoscalers[0].status.desiredReplicas == my.most
      claims:
        - says: "`kubectl top pods` shows the same metrics"
          run: kubectl top pods | grep -q "^$app-"

    - name: idle
      predict:
        - {name: down, is: recorded.down, within: 20, unit: seconds}
      record:
        - {name: idle, value: "true", when: "deployments.named('load').spec.replicas == 0"}
        - name: down
          value: int(now - at.idle)
          when: >-
            deployments.named(my.app).spec.replicas == 1 &&
            horizontalpodautoscalers[0].status.desiredReplicas == 1 && horizontalpodautoscalers[0].spec.maxReplicas == my.most
      claims:
        - says: within the **stabilization window**
          run: |
            [ $down -ge 15 ]
        - says: has an event for each decision
          run: kubectl describe hpa $app | grep -q 'SuccessfulRescale.*All metrics below target'
