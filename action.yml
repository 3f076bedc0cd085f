# A GitHub Action that starts a cluster for the next steps of a job, and removes it at the end. docs/guides/in-your-tests.md explains it.
name: Flotilla cluster
description: Starts a multi-node Kubernetes cluster in which tests can inject faults into any component
branding: { icon: anchor, color: blue }
inputs:
  version:
    description: The version of the npm package `flotilla`, or the path or address of a package file. The default is the version of this action.
    default: ""
  name:
    description: The name of the cluster. Several clusters in one job need different names.
    default: flotilla
  control-planes:
    description: How many control planes there are. With three, one may fail while the cluster goes on.
    default: "1"
  workers:
    description: How many workers there are.
    default: "2"
  runtime:
    description: What runs the containers, `docker`, `process` or `containerd`. The default is Docker if it runs.
    default: ""
  options:
    description: Further options of `flotilla up`, separated by spaces, such as `--failover=fast`.
    default: ""
  check:
    description: The path of manifests, a kustomization or a Helm chart on which to run `flotilla check`, in a temporary cluster that reaches nothing outside. Its report becomes the job's summary, and the step fails unless it passes in full.
    default: ""
  check-from:
    description: The old version, from which `check` also tests the upgrade and the rollback. It is a Git revision, a directory, a chart, or `base` for the commit on which the pull request is based.
    default: ""
  check-options:
    description: Further options of `flotilla check`, separated by spaces, such as `--request=/cart` or `--allow-egress=api.example.com`.
    default: ""
  cleanup:
    description: Whether the cluster is removed at the end of the job. `false` leaves it on a runner of your own.
    default: "true"
outputs:
  kubeconfig:
    description: The path of the kubeconfig. The variable KUBECONFIG has it, too, so that kubectl and Helm find the cluster.
  report:
    description: The directory with the report, patches and experiments of `check`.
runs:
  using: node24
  main: deploy/github-action/main.mjs
  post: deploy/github-action/cleanup.mjs
  post-if: always()
