export default `
Job: Runs pods until a given number of them succeed.
JobSpec: Pod template, completions and failure handling.
  parallelism: Maximum concurrent pods. Default: 1.
  completions: Number of pods that must succeed. If unset, one success completes the Job.
  activeDeadlineSeconds: Seconds after which the Job fails and its pods are terminated.
  podFailurePolicy: Which pod failures count, and which fail the Job immediately.
  successPolicy: When an indexed job has succeeded before all indexes have.
  backoffLimit: Retries before the Job fails. Default: 6.
  backoffLimitPerIndex: Retries per index.
  maxFailedIndexes: How many indexes may fail before the job fails.
  selector: Label selector for its pods. Usually generated.
  manualSelector: Disables generation of the selector and labels.
  template: Pod template; restartPolicy must be Never or OnFailure.
  ttlSecondsAfterFinished: Seconds until a finished Job is deleted.
  completionMode: NonIndexed, or Indexed to give each pod a completion index. Default: NonIndexed.
  suspend: Stops creating pods and terminates active ones. Default: false.
  podReplacementPolicy: When a pod is replaced: TerminatingOrFailed, or Failed to wait until it has terminated.
  managedBy: Controller that reconciles the Job, if not the built-in one.
JobStatus: Observed state of a Job.
  conditions: Latest observations, such as Complete or Failed.
  startTime: When it started or was last resumed.
  completionTime: When it completed.
  active: Number of active pods.
  succeeded: Number of succeeded pods.
  failed: Number of failed pods.
  terminating: Number of terminating pods.
  completedIndexes: Indexes that succeeded, such as 1,3-5.
  failedIndexes: Indexes that failed permanently.
  uncountedTerminatedPods: Terminated pods not yet counted.
  ready: Number of ready pods.
JobCondition: A status condition.
UncountedTerminatedPods: Terminated pods not yet counted.
  succeeded: UIDs of succeeded pods.
  failed: UIDs of failed pods.
JobTemplateSpec: Template for Jobs.
  metadata: Labels and annotations of the jobs.
  spec: Spec of the Jobs.
PodFailurePolicy: Handling of failed pods; the first matching rule applies.
PodFailurePolicyRule: A match and its action.
  action: FailJob, FailIndex, Ignore or Count.
  onExitCodes: Matches container exit codes.
  onPodConditions: Matches pod conditions.
PodFailurePolicyOnExitCodesRequirement: Exit codes to match.
  containerName: Match only this container.
  operator: In or NotIn.
  values: The exit codes, in order.
PodFailurePolicyOnPodConditionsPattern: A pod condition to match.
  status: The condition's status. Default: True.
SuccessPolicy: When a Job succeeds early; any one rule suffices.
SuccessPolicyRule: When a job has succeeded early.
  succeededIndexes: Indexes that must have succeeded.
  succeededCount: How many of them must succeed.
CronJob: Creates Jobs on a cron schedule.
CronJobSpec: Schedule and Job template.
  schedule: Cron expression: minute, hour, day of month, month, day of week.
  timeZone: Time zone of the schedule, such as Europe/Berlin. Default: the controller manager's.
  startingDeadlineSeconds: A run that is late by more seconds than this is skipped.
  concurrencyPolicy: If the previous Job is still active: Allow, Forbid or Replace. Default: Allow.
  suspend: Stops creating Jobs. Default: false.
  jobTemplate: Job template.
  successfulJobsHistoryLimit: Number of successful Jobs to keep. Default: 3.
  failedJobsHistoryLimit: Number of failed Jobs to keep. Default: 1.
CronJobStatus: Observed state.
  active: Active Jobs.
  lastScheduleTime: When a Job was last scheduled.
  lastSuccessfulTime: When a job last succeeded.
`;
