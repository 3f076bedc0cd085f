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
        - {name: left, value: pods.size(), when: "jobs.named('resize').is('Complete')"}
      solution: |
        answer left=$parts
        kubectl apply -f - <<EOF
        apiVersion: batch/v1
        kind: Job
        metadata: {name: resize}
        spec:
          completions: $parts
          parallelism: 2
          template:
            spec:
              restartPolicy: Never
              containers:
              - {name: main, image: "lab/web:v1", command: [sh, -c, "sleep 2; echo done"]}
        EOF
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
      solution: |
        answer attempts=2
        kubectl apply -f - <<EOF
        apiVersion: batch/v1
        kind: Job
        metadata: {name: migrate}
        spec:
          backoffLimit: 1
          template:
            spec:
              restartPolicy: Never
              containers:
              - {name: main, image: "lab/web:v1", command: [sh, -c, "echo no database; exit 1"]}
        EOF
      claims:
        - says: "`backoffLimit` counts the **retries**"
          run: |
            [ $attempts = 2 ]
        - says: the Job failed with `BackoffLimitExceeded`
          run: kubectl describe job migrate | grep -q BackoffLimitExceeded

    - name: schedule
      record:
        - {name: job, value: "jobs.filter(j, j.metadata.name.startsWith('report-') && j.is('Complete'))[0].metadata.name"}
      ask:
        - {name: owner, is: "'Job'"}
      solution: |
        answer owner=Job
        kubectl create cronjob report --image=lab/web:v1 --schedule="* * * * *" -- date
      claims:
        - says: Look for `Controlled By`
          run: |
            kubectl describe pods -l job-name=$job | grep -q "^Controlled By:  *Job/$job"
        - says: in minutes since 1970
          run: |
            [ $(($(date +%s) / 60 - ${job#report-})) -le 2 ]

    - name: suspend
      done: "cronjobs.named('report').spec.suspend && jobs.named('by-hand').is('Complete')"
      solution: |
        kubectl patch cronjob report -p '{"spec":{"suspend":true}}'
        kubectl create job by-hand --from=cronjob/report
      claims:
        - says: has a SUSPEND column
          run: kubectl get cronjobs | grep -q SUSPEND
