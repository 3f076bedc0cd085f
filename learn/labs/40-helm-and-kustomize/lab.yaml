apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: helm-and-kustomize}
spec:
  topic: applications
  level: intermediate
  minutes: 25
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods, deployments, configmaps, secrets]
  values:
    color: [green, orange, purple]
    release: [blog, docs, wiki, forum]
  setUp: |
    if ! command -v helm >/dev/null; then
      echo "This lab needs helm on your PATH: https://helm.sh/docs/intro/install/" >&2
      exit 1
    fi
  cleanUp: rm -rf packaging
  steps:
    - name: overlay
      record:
        - {name: first, value: "configmaps.filter(c, c.metadata.name.startsWith('production-settings-'))[0].metadata.name", when: pods.ready() == 2}
        - {name: before, value: "pods.map(p, p.metadata.name)"}
      blanks:
        $(mktemp -d): mkdir packaging && echo packaging
      claims:
        - says: changed the Deployment's reference to match
          run: |
            kubectl get deployment production-site -o yaml | grep -q "name: $first"

    - name: change
      predict:
        - {name: replaced, is: recorded.replaced}
      record:
        - {name: changed, value: "true", when: "configmaps.exists(c, c.?data.COLOR.orValue('') == my.color)"}
        - {name: replaced, value: "pods.exists(p, !(p.metadata.name in recorded.before))", when: now > at.changed + 3.0}
      claims:
        - says: which started a rollout
          run: |
            [ $replaced = true ]
        - says: The old ConfigMap is still there
          run: kubectl get configmap $first

    - name: chart
      done: "deployments.named(my.release).is('Available')"
      ask:
        - {name: stored, is: "'Secret'"}
      answers:
        stored: echo "$printed" | sed -n 's/^\([a-z]*\).sh.helm.release.*/\1/p'
      claims:
        - says: stores each revision in a Secret
          run: kubectl get secret sh.helm.release.v1.$release.v1

    - name: rollback
      predict:
        - {name: revision, is: recorded.revision}
      record:
        - name: revision
          value: secrets.size()
          when: "deployments.named(my.release).metadata.generation > 2 && deployments.named(my.release).spec.template.spec.containers[0].image == 'lab/web:v1'"
      claims:
        - says: A rollback is a new revision
          run: helm history $release | grep -q '^3.*Rollback to 1'

    - name: uninstall
      done: "secrets.size() == 0 && !deployments.exists(d, d.metadata.name == my.release)"
      claims:
        - says: The objects from Kustomize stay
          run: kubectl get deployment production-site
