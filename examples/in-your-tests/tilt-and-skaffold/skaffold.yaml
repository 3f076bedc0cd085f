# `flotilla up --runtime docker`, then `skaffold dev`. The pods use the images of this host's Docker, so nothing is pushed.
apiVersion: skaffold/v4beta13
kind: Config
build:
  local: { push: false }
  artifacts:
    - image: example/web
manifests:
  rawYaml: [web.yaml]
deploy:
  kubeContext: flotilla-flotilla
  kubectl: {}
portForward:
  - { resourceType: deployment, resourceName: web, port: 80, localPort: 8080 }
