apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: jobs}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: pods
  images: [web]
  observe: [pods, jobs, cronjobs]
  values:
    parts: [4, 5, 6]
  steps:
    - name: parallel
      predict:
        - {name: left, is: recorded.left}
      record:
        - {name: left, value: pods.size(), when: "jobs.exists(j, j.metadata.name == 'resize' && j.is('Complete') && j.spec.completions == my.parts && j.spec.parallelism == 2)"}
      claims:
        - says: are still there, as `Completed`
          run: |
            [ $(kubectl get pods | grep -c Completed) = $parts ]
        - says: keep their logs
          run: |
            [ $(kubectl logs -l job-name=resize | grep -c done) = $parts ]

    - name: failing
      predict:
        - {name: attempts, is: recorded.attempts}
      record:
        - {name: attempts, value: "jobs.named('migrate').status.failed", when: "jobs.named('migrate').is('Failed')"}
      claims:
        - says: "`backoffLimit` counts the **retries**"
          run: |
            [ $attempts = 2 ]
        - says: the Job failed with `BackoffLimitExceeded`
          run: kubectl describe job migrate | grep -q BackoffLimitExceeded

    - name: schedule
      record:
        - {name: job, value: "jobs.filter(j, j.metadata.name.matches('^report-[0-9]+$') && j.is('Complete'))[0].metadata.name"}
      done: cronjobs.named('report').spec.schedule.matches('^[*](/1)? ')
      ask:
        - {name: owner, is: "'Job'"}
      answers:
        owner: echo Job
      claims:
        - says: Look for `Controlled By`
          run: |
            kubectl describe pods -l job-name=$job | grep -q "^Controlled By:  *Job/$job"
        - says: in minutes since 1970
          run: |
            [ $(($(date +%s) / 60 - ${job#report-})) -le 2 ]

    - name: suspend
      done: |
        cronjobs.named('report').spec.suspend && jobs.named('by-hand').is('Complete') &&
        jobs.named('by-hand').spec.template.spec.containers[0].command == cronjobs.named('report').spec.jobTemplate.spec.template.spec.containers[0].command
      claims:
        - says: has a SUSPEND column
          run: kubectl get cronjobs | grep -q SUSPEND
