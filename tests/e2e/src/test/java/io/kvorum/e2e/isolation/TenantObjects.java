package io.kvorum.e2e.isolation;

import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Valid objects for a namespace with the restricted Pod Security Standard. Stateless. */
final class TenantObjects {
    private static final String POD = """
            'securityContext':{'runAsNonRoot':true,'runAsUser':1000,'seccompProfile':{'type':'RuntimeDefault'}},
            'containers':[{'name':'c','image':'busybox:1',%s'securityContext':{'allowPrivilegeEscalation':false,'capabilities':{'drop':['ALL']}}}]""";

    /** No node has this many CPUs, so the kubelet reads and rejects the pod without starting it. */
    private static final String LARGE_POD = POD.formatted("'resources':{'requests':{'cpu':'999'}},");

    private static final String WORKLOAD =
            "'selector':{'matchLabels':{'app':'NAME'}},'template':{'metadata':{'labels':{'app':'NAME'}},'spec':{'nodeSelector':{'no':'node'},"
                    + LARGE_POD + "}}";

    private TenantObjects() {}

    /** Returns an object of the resource. It has only metadata if that suffices, or if the role edit cannot create it. */
    static JsonNode of(String resource, String name) {
        String spec = switch (resource) {
            case "pods" -> "'nodeName':'h2'," + LARGE_POD;
            case "services" ->
                "'type':'LoadBalancer','allocateLoadBalancerNodePorts':false,'selector':{'app':'web'},'ports':"
                        + Stream.of(80, 8080, 6443, 2379, 2380, 10250)
                                .map("{'name':'p%1$d','port':%1$d}"::formatted)
                                .toList();
            case "persistentvolumeclaims" ->
                "'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Mi'}}";
            case "ingresses.networking.k8s.io" ->
                "'rules':[{'http':{'paths':[{'path':'/started','pathType':'Exact','backend':{'service':{'name':'none','port':{'number':80}}}}]}}]";
            case "deployments.apps", "replicasets.apps" -> "'replicas':0," + WORKLOAD;
            case "daemonsets.apps" -> WORKLOAD;
            case "jobs.batch" -> "'suspend':true,'template':{'spec':{'restartPolicy':'Never'," + LARGE_POD + "}}";
            case "horizontalpodautoscalers.autoscaling" ->
                "'maxReplicas':1,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'web'}";
            default -> "";
        };
        return ApiCaller.json(
                "{'metadata':{'name':'NAME'},'spec':{%s}}".formatted(spec).replace("NAME", name));
    }

    /** A pod on h1 with the command line and environment of a node, whose binary is the script in the ConfigMap marker. */
    static JsonNode lookalike() {
        return ApiCaller.json("""
                {'metadata':{'name':'lookalike'},'spec':{'nodeName':'h1','volumes':[{'name':'m','configMap':{'name':'marker','defaultMode':493}}],%s}}
                """.formatted(POD.formatted("""
                'command':['sh','-c','while sleep 3600; do :; done','io.kvorum.cli.Main'],'volumeMounts':[{'name':'m','mountPath':'/m'}],
                'env':[{'name':'UID','valueFrom':{'fieldRef':{'fieldPath':'metadata.uid'}}},{'name':'KVORUM_ARGUMENTS','value':'server'},
                       {'name':'KVORUM_SELF','value':'/var/lib/kubelet/pods/$(UID)/volumes/kubernetes.io~configmap/m/k3s'}],""")));
    }
}
