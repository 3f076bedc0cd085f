apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: custom-controller}
spec:
  topic: api
  level: advanced
  minutes: 25
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods, deployments]
  values:
    site: [blog, docs, wiki, forum]
  setUp: |
    rm -f crd-is-ours
    if kubectl get crd websites.lab.example >/dev/null 2>&1; then
      echo "This lab creates the CustomResourceDefinition websites.lab.example, which already exists." >&2
      exit 1
    fi
    touch crd-is-ours
    kubectl create serviceaccount controller
    kubectl apply -f - <<'EOF'
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: controller}
    data:
      reconcile: |
        while sleep 2; do
          kubectl get websites --no-headers -o custom-columns=:metadata.name,:metadata.uid,:spec.version |
            while read -r name uid version; do
              echo "
                apiVersion: apps/v1
                kind: Deployment
                metadata:
                  name: $name
                  ownerReferences: [{apiVersion: lab.example/v1, kind: Website, name: $name, uid: $uid, controller: true}]
                spec:
                  selector: {matchLabels: {website: $name}}
                  template: {metadata: {labels: {website: $name}}, spec: {containers: [{name: web, image: lab/web:$version}]}}
              " | kubectl apply --server-side --force-conflicts --validate=false -f -
            done
        done
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: controller}
    spec:
      replicas: 0
      selector: {matchLabels: {app: controller}}
      template:
        metadata: {labels: {app: controller}}
        spec:
          serviceAccountName: controller
          terminationGracePeriodSeconds: 0
          containers:
          - name: controller
            image: lab/web:v1
            command: [sh, /scripts/reconcile]
            volumeMounts: [{name: kubectl, mountPath: /bin/kubectl}, {name: scripts, mountPath: /scripts}]
          volumes:
          - {name: kubectl, hostPath: {path: /opt/flotilla/programs/kubectl, type: File}}
          - {name: scripts, configMap: {name: controller}}
    EOF
  cleanUp: |
    if [ -e crd-is-ours ]; then kubectl delete crd websites.lab.example --ignore-not-found; fi
    rm -f crd-is-ours
  steps:
    - name: define
      command: kubectl get website $site -o name
      predict:
        - {name: created, is: recorded.created}
      record:
        - {name: stored, value: "true", when: output != ''}
        - {name: created, value: "deployments.exists(d, d.metadata.name == my.site)", when: now > at.stored + 2.0}
      claims:
        - says: nothing else was created
          run: |
            [ $created = false ]
        - says: validates them with the schema
          run: kubectl patch website $site --type=merge -p '{"spec":{"version":"v3"}}' 2>&1 | grep -q 'Unsupported value'

    - name: start
      done: pods.ready() == 1
      ask:
        - {name: error, is: "'Forbidden'"}
      waitBefore:
        kubectl logs: kubectl logs deployment/controller | grep -q .
      answers:
        error: echo "$printed" | sed -n 's/^Error from server (\([A-Za-z]*\)).*/\1/p' | head -1
      claims:
        - says: which nobody has given any permissions
          run: kubectl logs deployment/controller | grep -q '(Forbidden).*serviceaccount:lab-custom-controller:controller'

    - name: allow
      # The answers to requests that the script never makes.
      command: |
        for request in 'delete deployments' 'patch websites' 'create pods' 'list secrets' 'create deployments -n default'; do
          kubectl auth can-i $request --as=system:serviceaccount:$namespace:controller || true
        done
      record:
        - {name: reconciled, value: "true", when: "deployments.named(my.site).spec.template.spec.containers[0].image == 'lab/web:v2'"}
      done: now > at.reconciled + 4.0 && output.contains('no') && !output.contains('yes')

    - name: drift
      predict:
        - {name: returns, is: recorded.returned}
      record:
        - {name: uid, value: deployments.named(my.site).metadata.uid}
        - {name: returned, value: "true", when: deployments.named(my.site).metadata.uid != recorded.uid}

    - name: collect
      predict:
        - {name: stays, is: recorded.stayed}
      record:
        - {name: stayed, value: "false", when: deployments.size() == 0}
