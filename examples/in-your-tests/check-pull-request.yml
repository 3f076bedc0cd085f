# Checks the upgrade to each pull request: copy it into .github/workflows/. docs/guides/pull-requests.md explains it.
on: pull_request
jobs:
  upgrade:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.event.pull_request.base.sha }}
      - run: docker build --tag registry.example.com/shop:old .
      - uses: actions/checkout@v6
      - run: docker build --tag registry.example.com/shop:new .
      - id: flotilla
        uses: OWNER/flotilla@v0.1.0 # OWNER is where Flotilla's repository is
        with:
          workers: 0 # the check creates a cluster of its own
          check: chart
          check-from: base
          check-options: >-
            --values=chart/production.yaml --config=check.yaml --scenario=rollback
            --set=image.tag=new --from-set=image.tag=old
      - if: always() && steps.flotilla.outputs.report
        uses: actions/upload-artifact@v4
        with:
          name: flotilla-check
          path: ${{ steps.flotilla.outputs.report }}
