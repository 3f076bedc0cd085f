# A job of GitLab CI with a cluster of its own: copy it into .gitlab-ci.yml.
# The runner needs `privileged = true` (in config.toml, below [runners.docker]), as for Docker in Docker.
integration-tests:
  image: node:26-bookworm
  variables:
    KUBECONFIG: $CI_PROJECT_DIR/.cluster/kubeconfig
    FLOTILLA_HOME: /var/lib/flotilla
  before_script:
    - apt-get update && apt-get install -y --no-install-recommends kubernetes-client
    - npm install --global flotilla
    - flotilla up --runtime process --control-planes 1 --workers 2
  script:
    - kubectl get nodes
    - npm test
  after_script:
    - flotilla down
