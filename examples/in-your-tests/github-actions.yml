# A workflow of GitHub Actions with a cluster: copy it into .github/workflows/.
on: push
jobs:
  integration-tests:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/flotilla@v0.1.0 # OWNER is where Flotilla's repository is
        with:
          workers: 2
      - run: kubectl get nodes
      - run: flotilla chaos run etcd-leader
      - run: npm test
