apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: missed-schedule}
spec:
  topic: outages
  level: beginner
  minutes: 5
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [cronjobs, jobs]
  # Both CronJobs are due twelve hours from now, and their status says that they have been suspended for years.
  setUp: |
    hour=$(( (1$(date -u +%H) - 100 + 12) % 24 ))
    for name in newsletter reminders; do
      kubectl apply -f - <<EOF
    apiVersion: batch/v1
    kind: CronJob
    metadata: {name: $name}
    spec:
      schedule: "0 $hour * * *"
      timeZone: Etc/UTC
      suspend: true
      jobTemplate:
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: "lab/web:v1", command: [echo, Sent 1000 emails]}]
    EOF
      kubectl patch cronjob $name --subresource=status --type=merge -p '{"status": {"lastScheduleTime": "2024-01-01T00:00:00Z"}}'
    done
  steps:
    - name: predict
      predict:
        - {name: jobs, is: recorded.started}

    - name: trigger
      record:
        - {name: resumed, value: "true", when: "!cronjobs.named('newsletter').spec.suspend"}
        - {name: started, value: jobs.size(), when: jobs.size() > 0 && now > at.resumed + 8.0 || now > at.resumed + 60.0, compare: exact}
        - name: hoursLate
          value: "(timestamp(jobs[0].metadata.creationTimestamp) - timestamp(jobs[0].metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp'])).getHours()"
      claims:
        - says: TooManyMissedTimes
          run: kubectl get events | grep -q TooManyMissedTimes

    - name: fix
      # The controller can miss a deadline below ten seconds, and the missed time was twelve hours ago.
      done: "[cronjobs.named('reminders').spec.startingDeadlineSeconds].all(seconds, seconds >= 10 && seconds < 12 * 3600)"

    - name: again
      record:
        - {name: resumedAgain, value: "true", when: "!cronjobs.named('reminders').spec.suspend"}
        - {name: startedAgain, value: "jobs.filter(j, j.metadata.name.startsWith('reminders')).size()", when: now > at.resumedAgain + 10.0, compare: exact}
      done: cronjobs.named('reminders').status.lastScheduleTime.startsWith('2024')
