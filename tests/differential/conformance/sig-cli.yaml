"Kubectl client Guestbook application should create and stop a working application": kubectl_objects/application_with_two_tiers
"Kubectl client Kubectl api-versions should check if v1 is in available api versions": kubectl_objects/cluster_information
"Kubectl client Kubectl cluster-info should check if Kubernetes control plane services is included in cluster-info": kubectl_objects/cluster_information
"Kubectl client Kubectl describe should check if kubectl describe prints relevant information for rc and pods": kubectl_objects/describe
"Kubectl client Kubectl diff should check if kubectl diff finds a difference for Deployments": kubectl_objects/diff
"Kubectl client Kubectl expose should create services for rc": kubectl_objects/expose
"Kubectl client Kubectl label should update the label on a resource": kubectl_objects/label_annotate_and_patch
"Kubectl client Kubectl patch should add annotations for pods in rc": kubectl_objects/label_annotate_and_patch
"Kubectl client Kubectl replace should update a single-container pod's image": kubectl_objects/run_dry_run_and_replace
"Kubectl client Kubectl run pod should create a pod from an image when restart is Never": kubectl_objects/run_dry_run_and_replace
"Kubectl client Kubectl server-side dry-run should check if kubectl can dry-run update Pods": kubectl_objects/run_dry_run_and_replace
"Kubectl client Kubectl version should check is all data is printed": kubectl_objects/cluster_information
"Kubectl client Proxy server should support --unix-socket=/path": kubectl_objects/proxy_on_a_unix_socket
"Kubectl client Proxy server should support proxy with --port 0": kubectl_objects/proxy_on_port_zero
"Kubectl client Update Demo should create and stop a replication controller": kubectl_objects/scale_a_replication_controller
"Kubectl client Update Demo should scale a replication controller": kubectl_objects/scale_a_replication_controller
"Kubectl logs logs should be able to retrieve and filter logs": kubectl_streams/log_options
