"LimitRange should create a LimitRange with defaults and ensure pod has those defaults applied.": scheduling/limit_range_defaults
"LimitRange should list, patch and delete a LimitRange by collection": workload_apis/limit_range
"SchedulerPredicates validates resource limits of pods that are allowed to run": scheduling/placement
"SchedulerPredicates validates that NodeSelector is respected if matching": scheduling/placement
"SchedulerPredicates validates that NodeSelector is respected if not matching": scheduling/unschedulable_pods
"SchedulerPredicates validates that there exists conflict between pods with same hostPort and protocol but one using 0.0.0.0 hostIP": scheduling/placement
"SchedulerPreemption PreemptionExecutionPath runs ReplicaSets to verify preemption running path": scheduling/placement
"SchedulerPreemption PriorityClass endpoints verify PriorityClass endpoints can be operated with different HTTP methods": scheduling/priority_classes
"SchedulerPreemption validates basic preemption works": scheduling/placement
"SchedulerPreemption validates lower priority pod preemption by critical pod": scheduling/placement
"SchedulerPreemption validates pod disruption condition is added to the preempted pod": scheduling/placement
