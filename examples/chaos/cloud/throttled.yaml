# The cloud API rejects all requests for a minute, as real clouds do when they rate limit a client. Running workloads are unaffected.
# Meanwhile, new Services get no IP address and new nodes get no pods. Requires the simulated cloud: flotilla up --cloud.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: throttled
spec:
  description: The cloud API rejects all requests.
  faults:
    entry: throttle
    templates:
      - name: throttle
        templateType: CloudChaos
        deadline: 60s
        cloudChaos:
          action: throttle
          requestsPerMinute: 0
  expect:
    failedRequests: 0
