package io.kvorum.model.health;

/**
 * The advice for a {@link ProblemKind}.
 *
 * @param action the next step for the operator
 * @param check the check under which {@code k3s doctor} shows the problem
 * @param command the shell command that {@code k3s doctor} suggests
 */
record Remedy(String action, String check, String command) {
    static Remedy of(ProblemKind kind) {
        return switch (kind) {
            case QUORUM_LOST ->
                new Remedy(
                        "Start the other servers, or repair the network between them. If they are lost, see docs/operating/recovery.md#permanent-quorum-loss.",
                        "service",
                        "k3s status");
            case DATASTORE_UNAVAILABLE ->
                new Remedy(
                        "Check the servers' disks, or the external datastore and the connection to it.",
                        "service",
                        "k3s status");
            case DATASTORE_FULL ->
                new Remedy("Delete objects, or raise the datastore's quota.", "service", "k3s status");
            case DATASTORE_CORRUPT ->
                new Remedy("Follow \"Corrupt etcd member\" in docs/operating/recovery.md.", "service", "k3s status");
            case DATASTORE_NEAR_QUOTA ->
                new Remedy("Delete objects, or raise the datastore's quota.", "disk", "k3s status");
            case SPLIT_BRAIN ->
                new Remedy(
                        "If this lasts, stop the servers of the cluster that you do not keep, and rejoin them; see docs/operating/recovery.md#rejoining-a-server.",
                        "service",
                        "k3s status");
            case SERVER_UNREACHABLE ->
                new Remedy("Check the host's power and network, and its k3s service.", "nodes", "systemctl status k3s");
            case SERVER_UNHEALTHY ->
                new Remedy("Correct the cause; the server's log has the details.", "service", log("-n 50"));
            case SERVER_DISCONNECTED ->
                new Remedy(
                        "Check the server's connection to the datastore; embedded etcd needs TCP port 2380.",
                        "nodes",
                        log("-n 50"));
            case REPLICA_LAGGING ->
                new Remedy("Check the disk and the network of that server.", "members", log("-n 50"));
            case EVEN_SERVER_COUNT ->
                new Remedy(
                        "Add a server or a witness; see docs/operating/high-availability.md.",
                        "server-count",
                        "k3s status");
            case SERVER_SETTINGS_DIFFER ->
                new Remedy(
                        "Give the flag the same value on all servers, and restart one server at a time.",
                        "flags",
                        "k3s doctor");
            case TASK_BROKEN ->
                new Remedy(
                        "Read the node's log, and restart its service if the task does not recover; pods keep running.",
                        "tasks",
                        log("| grep -A 30 'a background task' | tail -n 100"));
            case CHECK_INCOMPLETE ->
                new Remedy(
                        "Read the server's log. The cluster may have problems that are not shown.",
                        "service",
                        log("-n 50"));
            case NODES_UNKNOWN ->
                new Remedy("Read the server's log, and check its CPU load and memory.", "nodes", log("-n 50"));
            case NODE_NOT_READY ->
                new Remedy(
                        "Correct the reported cause. Without one, check the host's power and network, and run `k3s doctor` on it.",
                        "nodes",
                        "k3s doctor");
            case NODE_CORDONED ->
                new Remedy(
                        "When its maintenance is finished, run `kubectl uncordon NODE`.",
                        "workloads",
                        "kubectl get nodes");
            case WORKLOADS_UNKNOWN ->
                new Remedy("Read the server's log, and check its CPU load and memory.", "workloads", log("-n 50"));
            case WORKLOAD_UNAVAILABLE ->
                new Remedy(
                        "If the pod's node is down, start it. If that node is lost, mark it out of service, and restore any local volumes with `k3s backup restore --node NODE`. Otherwise, read the pod's events and logs; `k3s doctor` prints the commands.",
                        "workloads",
                        "kubectl get deployments,statefulsets,daemonsets -A");
            case WORKLOAD_AT_RISK ->
                new Remedy(
                        "The field failover.atRisk of `k3s status -o json` has the reason and the fix for each workload.",
                        "workloads",
                        "k3s status");
            case CLAIM_TERMINATING ->
                new Remedy(
                        "A deletion cannot be cancelled. At a convenient time, stop the claim's pods, and recover the data as the message says. If the deletion is intended, delete the pods.",
                        "workloads",
                        "kubectl get pvc -A");
            case CLAIM_LOST ->
                new Remedy(
                        "Recover the data as the message says. If the pod needs no earlier data, create the claim.",
                        "workloads",
                        "k3s backup list --deleted");
            case CLAIM_RECREATED ->
                new Remedy(
                        "Run the command in the message. If the empty volume is intended, erase the kept data or acknowledge this problem.",
                        "workloads",
                        "k3s backup list --deleted");
            case SERVICE_WITHOUT_ENDPOINTS ->
                new Remedy(
                        "Compare the Service's selector with the pods' labels, scale its workload up, or delete the Service.",
                        "workloads",
                        "kubectl get services,endpointslices -A -o wide");
            case SERVICE_WITHOUT_ADDRESS ->
                new Remedy(
                        "The Service's events have the reason, such as a port that is in use. Without a load balancer, use the type NodePort.",
                        "workloads",
                        "kubectl get events -A --field-selector involvedObject.kind=Service");
            case API_SERVICE_UNAVAILABLE ->
                new Remedy(
                        "Start the program that serves it, or run `kubectl delete apiservice NAME` if that was uninstalled.",
                        "workloads",
                        "kubectl get apiservices");
            case NAMESPACE_TERMINATING ->
                new Remedy(
                        "Start the APIService or the controller of the finalizer that it waits for, or delete that APIService.",
                        "workloads",
                        "kubectl describe namespaces");
            case HELM_CHART_FAILED ->
                new Remedy(
                        "Follow the remedy in the message. `kubectl logs -n NAMESPACE job/NAME` shows all of Helm's output.",
                        "workloads",
                        "kubectl get pods -A -l helmcharts.helm.cattle.io/chart");
            case PODS_AWAIT_QUORUM ->
                new Remedy(
                        "Start the other servers. The pods start when the quorum returns.", "workloads", "k3s status");
            case DNS_UNAVAILABLE ->
                new Remedy(
                        "Run `ss -lnptu sport = :253` on the node, and stop or reconfigure the program that uses the port.",
                        "workloads",
                        "ss -lnptu sport = :253");
            case INGRESS_ROLLOUT_STALLED ->
                new Remedy(
                        "Check the events and logs of the Traefik pods in kube-system. If the HelmChartConfig traefik has changed, correct or revert it.",
                        "workloads",
                        "kubectl -n kube-system describe pods -l app.kubernetes.io/name=traefik");
            case INGRESS_VALUES_REJECTED ->
                new Remedy(
                        "Correct the HelmChartConfig traefik in kube-system.",
                        "workloads",
                        "kubectl describe helmchartconfig -n kube-system traefik");
            case MANIFEST_INCOMPLETE ->
                new Remedy(
                        "Copy the whole file again. If you shortened it on purpose, end it with the line `...`.",
                        "workloads",
                        "kubectl describe addon -n kube-system");
            case MANIFEST_FAILED ->
                new Remedy(
                        "The server's log and the events of the file's Addon have the reason. Correct the file, or move it out of the directory.",
                        "workloads",
                        "kubectl describe addon -n kube-system");
            case POD_NETWORK_SETUP_FAILED ->
                new Remedy(
                        "New pods probably get no network either. Run `k3s check-config` on that node.",
                        "pod-network",
                        "k3s check-config");
            case NETWORK_RANGE_CONFLICT ->
                new Remedy(
                        "Undo a change of the flag, or change the host's network. To use other ranges, see docs/reference/network.md#address-ranges.",
                        "pod-network",
                        "ip address");
            case POD_SERVICES_UNREACHABLE ->
                new Remedy(
                        "The host's firewall probably rejects forwarded packets. Accept those from and to the pod CIDR; see docs/reference/network.md#firewalls.",
                        "pod-network",
                        "iptables -S; nft list ruleset");
            case POD_DNS_UNREACHABLE ->
                new Remedy(
                        "The host's firewall probably rejects the queries. Accept input to port 53 from the pod CIDR; see docs/reference/network.md#firewalls.",
                        "pod-network",
                        "iptables -S; nft list ruleset");
            case POD_API_UNREACHABLE ->
                new Remedy(
                        "A firewall probably rejects the connections. On the servers, accept TCP port 6443 from the nodes and the pod CIDR.",
                        "pod-network",
                        "iptables -S; nft list ruleset");
            case POD_NODES_UNREACHABLE ->
                new Remedy(
                        "A firewall probably drops the overlay's packets. Open UDP port 8472 (VXLAN) or 51820 (WireGuard) between the nodes. If one has a VPN client, run `k3s doctor` there.",
                        "pod-network",
                        "iptables -S; nft list ruleset");
            case POD_MTU_EXCEEDED ->
                new Remedy(
                        "A link between the nodes has a smaller MTU. Give all nodes the MTU that `k3s doctor` measures, then restart the service and the pods.",
                        "pod-network",
                        "ip link");
            case SERVICE_RULES_OUTDATED ->
                new Remedy("Run `k3s check-config` on that node, and read its log.", "pod-network", "k3s check-config");
            case NETWORK_NOT_TESTED ->
                new Remedy("Monitor the pod network with the tools of its CNI plugin.", "pod-network", "k3s status");
            case CNI_CONFIGURATION_FOREIGN ->
                new Remedy(
                        "A plugin that writes to the API, such as Multus, starts no pod without a quorum; see docs/operating/high-availability.md.",
                        "pod-network",
                        "ls /var/lib/rancher/k3s/agent/etc/cni/net.d");
            case UPSTREAM_DNS_FAILING ->
                new Remedy(
                        "Check the site's uplink, and the name servers in the host's /etc/resolv.conf.",
                        "pod-network",
                        "cat /etc/resolv.conf");
            case DNS_CONFIGURATION_UNSUPPORTED ->
                new Remedy(
                        "Correct the ConfigMap coredns-custom, or run the real CoreDNS with the setting coredns-pods.",
                        "pod-network",
                        "k3s site set coredns-pods=true");
            case VULNERABLE_IMAGE ->
                new Remedy(
                        "Give the node access to a registry, or import the image of the Deployment traefik, and restart the pods.",
                        "workloads",
                        "kubectl -n kube-system rollout restart deployment/traefik");
            case VIRTUAL_IP_UNREACHABLE ->
                new Remedy(
                        "Check the firewall of the server that holds the address, and that the servers share a network segment.",
                        "pod-network",
                        "k3s status");
            case VIRTUAL_IP_CONFLICT ->
                new Remedy(
                        "Remove the address from that host, or exclude it from DHCP and proxy ARP. A reinstalled server may have started a second cluster.",
                        "pod-network",
                        "ip neighbour");
            case DISK_SPACE_LOW, DATASTORE_DISK_FULL ->
                new Remedy(
                        "Run `du -xh -d 2 | sort -h` in that directory to find what uses the space. `k3s crictl rmi --prune` removes unused images.",
                        "disk",
                        "du -xh -d 2 /var/lib/rancher/k3s | sort -h | tail");
            case VOLUME_FILLS_DISK ->
                new Remedy(
                        "Delete files with another pod that mounts the claim, roll out a corrected application, or free other space. The pods then start by themselves.",
                        "disk",
                        "kubectl get events -A --field-selector reason=VolumeFillsDisk");
            case NODE_PRESSURE ->
                new Remedy(
                        "It ends by itself once the node has evicted the cause.",
                        "workloads",
                        "kubectl describe nodes");
            case POD_STOPPED ->
                new Remedy(
                        "`kubectl describe pod` has the details. Correct the application, or give it requests and limits.",
                        "workloads",
                        "kubectl get events -A --field-selector type=Warning");
            case POD_NOISY ->
                new Remedy(
                        "Correct the application, unless this load is intended.", "workloads", "kubectl top pods -A");
            case DELETED_DATA_KEPT ->
                new Remedy(
                        "To bring a volume back, run `k3s backup restore --claim NAMESPACE/NAME`; `k3s backup list --deleted` lists the data. Otherwise it is erased by itself.",
                        "disk",
                        "k3s backup list --deleted");
            case DELETED_DATA_ERASED ->
                new Remedy(
                        "Restore it from a backup if you need it. With more free space, the node keeps such data for the full time.",
                        "disk",
                        "k3s backup list");
            case DISK_NOT_MOUNTED ->
                new Remedy(
                        "Mount the disk on that node. Nothing is written to the directory until then.",
                        "disk",
                        "mount -a");
            case INODES_LOW ->
                new Remedy(
                        "Run `du -x --inodes -d 2 | sort -n` in that directory to find the many small files. `k3s crictl rmi --prune` removes unused images.",
                        "disk",
                        "du -x --inodes -d 2 /var/lib/rancher/k3s | sort -n | tail");
            case MEMORY_LOW ->
                new Remedy(
                        "Stop or limit the largest processes. The kernel kills processes when memory runs out.",
                        "memory",
                        "ps -eo pid,rss,comm --sort=-rss | head");
            case SERVER_MEMORY_PRESSURE ->
                new Remedy(
                        "Delete objects of these resources, or add memory; see docs/operating/limits.md.",
                        "memory",
                        "kubectl get events --field-selector reason=ServerMemoryPressure");
            // Only the lines of systemd name the signal that ended a process.
            case SERVICE_CRASHING ->
                new Remedy(
                        "Read the node's log before each start. After an OutOfMemoryError, raise the heap limit or add memory.",
                        "service",
                        "journalctl -u k3s -u k3s-agent -n 200");
            case FSYNC_SLOW ->
                new Remedy(
                        "Stop other heavy writers, or move the datastore to an SSD. A slow disk can cause leader elections.",
                        "fsync",
                        "k3s doctor");
            case CLOCK_SKEW ->
                new Remedy(
                        "Synchronize all hosts with the same NTP server; a site without internet access needs its own.",
                        "clock",
                        "timedatectl set-ntp true");
            case PODS_STARTING ->
                new Remedy(
                        "Wait a minute. A workload that does not return is then reported with its cause.",
                        "service",
                        "kubectl get pods -A -o wide");
            case NODE_ADDRESS_MISSING ->
                new Remedy(
                        "Check that host's cable and the DHCP server. If the node has --node-ip and the host has another address, correct or remove the flag.",
                        "service",
                        "ip address");
            case HOST_UNCONFIRMED -> new Remedy("See docs/operating/install.md#disk-images.", "service", "k3s status");
            case RUNTIME_OUTDATED ->
                new Remedy(
                        "Set --prefer-bundled-bin on that node, and restart its service. Its containers keep running.",
                        "service",
                        "k3s check-config");
            case HOST_REQUIREMENT_MISSING ->
                new Remedy(
                        "Run `k3s check-config` on that node, and follow its advice.", "service", "k3s check-config");
            case SETTINGS_UNSUPPORTED ->
                new Remedy(
                        "Run `k3s check-config` on that node, then correct, remove or acknowledge the settings.",
                        "settings",
                        "k3s check-config");
            case CONFIGURATION_KEY_UNKNOWN ->
                new Remedy(
                        "Correct or remove the key, then restart the node's service.", "settings", "k3s check-config");
            case RESTART_PENDING ->
                new Remedy(
                        "First correct what this problem or `k3s check-config` names on that node, then restart its service; pods keep running.",
                        "settings",
                        "k3s check-config");
            case SETTING_NOT_APPLIED ->
                new Remedy(
                        "Restore the previous value, or see docs/operating/configuration.md#changing-a-setting.",
                        "settings",
                        "k3s check-config");
            case NODE_ROLLED_BACK ->
                new Remedy(
                        "Read the node's log for the cause. Repeat the change when it is corrected, or acknowledge this problem.",
                        "settings",
                        log("-n 200"));
            case UPGRADE_FAILED ->
                new Remedy(
                        "Correct the cause and try again, wait for the next release, or acknowledge this problem.",
                        "settings",
                        "k3s upgrade --status");
            case RELEASE_UNSUPPORTED ->
                new Remedy(
                        "Upgrade that node one release at a time, or delete its Node.",
                        "settings",
                        "kubectl get nodes");
            case UPGRADE_RUNNING -> new Remedy("Wait until it ends.", "settings", "k3s upgrade --status");
            case UPGRADE_POSTPONED ->
                new Remedy(
                        "Correct the cause. The site tries again every 15 minutes of its upgrade window.",
                        "settings",
                        "k3s upgrade --dry-run");
            case NOTIFICATIONS_UNDELIVERED ->
                new Remedy("Check the uplink, the proxy variables and the receiver's URL.", "tasks", "k3s notify test");
            case SNAPSHOT_OVERDUE ->
                new Remedy(
                        "Run `k3s etcd-snapshot save` on that server to see the error.",
                        "snapshot",
                        "k3s etcd-snapshot save");
            case SNAPSHOT_UPLOAD_OVERDUE ->
                new Remedy(
                        "Check the S3 endpoint and credentials; the server's log has the error.",
                        "snapshot",
                        log("-n 50"));
            case RESTORE_TEST_FAILED ->
                new Remedy(
                        "Check the server's disk, and save a new snapshot with `k3s etcd-snapshot save`.",
                        "snapshot",
                        "k3s etcd-snapshot save");
            case BACKUP_FAILED ->
                new Remedy(
                        "Correct the cause. The servers retry; `k3s backup save` tries at once.",
                        "backups",
                        "k3s backup save");
            case BACKUP_OVERDUE ->
                new Remedy("Run `k3s backup save` on a server to see the error.", "backups", "k3s backup save");
            case BACKUP_TEST_FAILED ->
                new Remedy(
                        "Check the target's disk, then run `k3s backup save` and `k3s backup verify`.",
                        "backups",
                        "k3s backup verify");
            case VOLUME_BACKUP_MISSING ->
                new Remedy(
                        "Add a server or a backup-target; see docs/operating/backups.md. If a claim needs no backup, annotate it with kvorum.io/backup=false.",
                        "backups",
                        "kubectl get pvc -A");
            case BACKUP_SECOND_WRITER ->
                new Remedy(
                        "Stop the copy that is not the site. Then run `k3s backup prune --other-writers` on the site, which hides the copy's backups for 14 days and then deletes them.",
                        "backups",
                        "k3s backup list");
            case SITE_NOT_RESTORED ->
                new Remedy(
                        "Restore the site; see docs/operating/backups.md#restoring-a-site. To keep this cluster instead, run k3s site set ignore-backups-of=ID.",
                        "backups",
                        "k3s backup list");
            case BACKUP_TARGET_SHARED ->
                new Remedy(
                        "Give each cluster its own directory or S3 prefix in backup-target.",
                        "backups",
                        "k3s backup list");
            case TOKEN_COPY_MISSING, TOKEN_COPY_OUTDATED ->
                new Remedy(
                        "Store server/token away from the site, and run `k3s backup confirm-token` with that copy in K3S_TOKEN.",
                        "backups",
                        "k3s backup confirm-token");
            case RESTORE_DRILL ->
                new Remedy(
                        "Uninstall it after the test. To make it the site, restore again without --drill.",
                        "backups",
                        "k3s status");
            case VOLUME_NOT_SAVED ->
                new Remedy(
                        "Replace a hostPath with a claim, and annotate a static local volume with kvorum.io/backup=true. Save other kinds with their own tools, and annotate the claim or pod with kvorum.io/backup=false.",
                        "backups",
                        "k3s kubectl get pv");
            case VOLUME_DATA_LOST ->
                new Remedy(
                        "Restore that copy with `k3s backup restore NAME --claim CLAIM --replace`, or run `k3s backup confirm-loss CLAIM` if the change is intended.",
                        "backups",
                        "k3s backup list");
            case DELETED_VOLUME_KEPT ->
                new Remedy(
                        "Restore it with `k3s backup restore --claim CLAIM`, or run `k3s backup confirm-loss CLAIM` if the deletion is intended.",
                        "backups",
                        "k3s backup list");
            case VOLUME_DIRECTORY_LEFT ->
                new Remedy(
                        "Copy what the application needs, and then delete the directory.",
                        "backups",
                        "k3s kubectl get pv");
            case VOLUME_NODE_REPLACED ->
                new Remedy(
                        "Restore the volumes with the command in the message, or delete their claims. The old host's disk still has the newest data.",
                        "backups",
                        "k3s backup list");
            case VOLUME_RESTORE_PENDING ->
                new Remedy(
                        "Start the node and connect the target, or run `k3s backup restore --cancel`.",
                        "backups",
                        "k3s backup list");
            case VOLUME_UNAVAILABLE ->
                new Remedy(
                        "Start the nodes of both copies. If one is lost, see `k3s volume promote --help`.",
                        "volumes",
                        "k3s volume list");
            case VOLUME_DEGRADED ->
                new Remedy(
                        "Start or add a node for the second copy, and follow it with `k3s volume list`.",
                        "volumes",
                        "k3s volume list");
            case VOLUME_COPIES_DIFFERED ->
                new Remedy(
                        "Check the application's data and both disks, then run `k3s volume verify`. To use the kept blocks, see docs/reference/replicated-volumes.md#verification.",
                        "volumes",
                        "k3s volume list");
            case VOLUME_MODULE_MISSING ->
                new Remedy(
                        "Install the kernel metapackage that includes drbd; see docs/operating/replicated-volumes.md.",
                        "volumes",
                        "k3s volume list");
            case VOLUME_MODULE_UNTESTED ->
                new Remedy(
                        "Boot a kernel with DRBD 8.4, or test a failover and acknowledge this problem.",
                        "volumes",
                        "head -n 3 /proc/drbd");
            case VOLUME_COPY_ORPHANED ->
                new Remedy(
                        "Recover or delete it; see docs/operating/replicated-volumes.md.",
                        "volumes",
                        "k3s volume list");
            case CERTIFICATE_EXPIRING ->
                new Remedy("Renew it; see docs/operating/certificates.md.", "certificate", "k3s certificate check");
        };
    }

    /** Omits the lines of systemd, which lists the process of each running pod at every start and stop. */
    private static String log(String selection) {
        return "journalctl -t k3s " + selection;
    }
}
