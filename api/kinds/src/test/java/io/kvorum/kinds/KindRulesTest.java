package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the validation of less common kinds. */
final class KindRulesTest {
    private static List<String> create(String resource, String json) {
        int slash = resource.lastIndexOf('/');
        return ValidationFixture.create(resource.substring(0, slash), resource.substring(slash + 1), json);
    }

    private static List<String> update(String resource, String before, String after) {
        int slash = resource.lastIndexOf('/');
        return ValidationFixture.update(resource.substring(0, slash), resource.substring(slash + 1), before, after);
    }

    private static String named(String resource, String rest) {
        int slash = resource.lastIndexOf('/');
        boolean isNamespaced = ValidationFixture.type(resource.substring(0, slash), resource.substring(slash + 1))
                .isNamespaced();
        return "{'metadata':{'name':'a'%s},%s}".formatted(isNamespaced ? ",'namespace':'n'" : "", rest);
    }

    private static final String TARGET = "'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'web'}";
    private static final String BACKEND = "{'service':{'name':'s','port':{'number':80}}}";
    private static final String DAEMON = "'spec':{'selector':{'matchLabels':{'a':'b'}},"
            + "'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'a','image':'i'}]}}";
    private static final String WEBHOOK = "'webhooks':[{'name':'a.b.c','sideEffects':'None',"
            + "'admissionReviewVersions':['v1'],'clientConfig':{'url':'https://a/b'}}]";
    private static final String VOLUME =
            "'spec':{'capacity':{'storage':'1Gi'},'accessModes':['ReadWriteOnce'],'hostPath':{'path':'/a'}}";
    private static final String DEFINITION =
            "{'metadata':{'name':'tills.shop.example'},'spec':{'group':'shop.example','scope':'Namespaced',"
                    + "'names':{'plural':'tills','kind':'Till'},'versions':[{'name':'v1','served':true,'storage':true,"
                    + "'schema':{'openAPIV3Schema':{'type':'object'}}}]}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "autoscaling/v2/horizontalpodautoscalers|'spec':{" + TARGET + ",'maxReplicas':3}",
                "autoscaling/v1/horizontalpodautoscalers|'spec':{" + TARGET + ",'maxReplicas':3}",
                "networking.k8s.io/v1/networkpolicies|'spec':{'ingress':[{'from':[{'ipBlock':{'cidr':'10.0.0.0/8','except':['10.1.0.0/16']}},{'podSelector':{}}],'ports':[{'port':80,'endPort':90},{'port':'http'}]}]}",
                "v1/persistentvolumes|" + VOLUME,
                "admissionregistration.k8s.io/v1/validatingwebhookconfigurations|" + WEBHOOK,
                "v1/limitranges|'spec':{'limits':[{'type':'Container','min':{'cpu':'100m'},'default':{'cpu':'1'},'max':{'cpu':'2'}}]}",
                "networking.k8s.io/v1/ingressclasses|'spec':{'controller':'example.com/ingress'}",
                "v1/resourcequotas|'spec':{'hard':{'pods':'10','requests.cpu':'500m','count/jobs.batch':'4','requests.nvidia.com/gpu':'1'}}",
                "networking.k8s.io/v1/servicecidrs|'spec':{'cidrs':['10.0.0.0/24','fd00::/64']}",
                "storage.k8s.io/v1/storageclasses|'provisioner':'rancher.io/local-path','parameters':{'a':'b'}",
                "storage.k8s.io/v1/csinodes|'spec':{'drivers':[{'name':'a.b','nodeID':'n'}]}",
                "storage.k8s.io/v1/volumeattachments|'spec':{'attacher':'a.b','nodeName':'n','source':{'persistentVolumeName':'p'}}",
                "node.k8s.io/v1/runtimeclasses|'handler':'runc'",
                "scheduling.k8s.io/v1/priorityclasses|'value':0",
                "apps/v1/controllerrevisions|'revision':1,'data':{}",
                "v1/podtemplates|'template':{'spec':{'containers':[{'name':'a','image':'i'}]}}",
                "v1/endpoints|'subsets':[{'addresses':[{'ip':'10.0.0.1'}],'ports':[{'port':5432}]}]",
                "v1/events|'involvedObject':{'kind':'Pod','name':'p','namespace':'n'}",
                "events.k8s.io/v1/events|'eventTime':'2026-01-01T00:00:00.000000Z','reportingController':'a.b/c','reportingInstance':'i','action':'Binding','reason':'Scheduled','type':'Normal','regarding':{'kind':'Pod','name':'p','namespace':'n'}",
                "certificates.k8s.io/v1/certificatesigningrequests|'spec':{'request':'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IRUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWRHVnpkREJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSApBMElBQkF1VG4rTy9DS3p2bTc4TkNjK3pJZEhNM0UzSmJIeVJQTkREN2RUS0tFMlByS3AxZFd6OXpWRWhLQ3JuCnhlVEpWNUtpNkRNaGRxQWx2clBrNlZiLy9HbWdBREFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBOU56VzlnRzkKRWxqcWJhNkNtdlFPQXNoei9DNFk1VjhBSEU1SnpnYTU1SllDSUNDeXdHT1M4RjJDVG1HYXB3dWMrVUxGeE5mbgpCSndaWUNkbUVXZ05BQ3d5Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=','signerName':'kubernetes.io/kubelet-serving','usages':['digital signature']}",
                "flowcontrol.apiserver.k8s.io/v1/flowschemas|'spec':{'priorityLevelConfiguration':{'name':'a'},'rules':[{'subjects':[{'kind':'User','user':{'name':'u'}}],'nonResourceRules':[{'verbs':['*'],'nonResourceURLs':['*']}]}]}",
                "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations|'spec':{'type':'Limited','limited':{'limitResponse':{'type':'Queue','queuing':{}}}}",
                "admissionregistration.k8s.io/v1/validatingadmissionpolicybindings|'spec':{'policyName':'p','validationActions':['Deny','Audit']}"
            })
    void validObjectHasNoErrors(String resource, String rest) {
        assertThat(create(resource, named(resource, rest))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "autoscaling/v2/horizontalpodautoscalers|'spec':{" + TARGET
                        + "}|spec.maxReplicas: Invalid value: 0: must be greater than 0",
                "autoscaling/v2/horizontalpodautoscalers|'spec':{" + TARGET
                        + ",'minReplicas':3,'maxReplicas':2}|spec.maxReplicas: Invalid value: 2: must be greater than or equal to `minReplicas`",
                "autoscaling/v2/horizontalpodautoscalers|'spec':{'maxReplicas':2}|spec.scaleTargetRef.kind: Required value",
                "autoscaling/v2/horizontalpodautoscalers|'spec':{" + TARGET
                        + ",'maxReplicas':2,'metrics':[{'type':'Pods'}]}|spec.metrics[0].pods: Required value: must populate information for the given metric source",
                "autoscaling/v2/horizontalpodautoscalers|'spec':{" + TARGET
                        + ",'maxReplicas':2,'behavior':{'scaleUp':{'stabilizationWindowSeconds':3601}}}|spec.behavior.scaleUp.stabilizationWindowSeconds: Invalid value: 3601: must be less than or equal to 3600",
                "networking.k8s.io/v1/networkpolicies|'spec':{'ingress':[{'from':[{'ipBlock':{'cidr':'10.0.0.1'}}]}]}|spec.ingress[0].from[0].ipBlock.cidr: Invalid value: \"10.0.0.1\": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)",
                "networking.k8s.io/v1/networkpolicies|'spec':{'egress':[{'to':[{'ipBlock':{'cidr':'10.0.0.0/8','except':['11.0.0.0/16']}}]}]}|spec.egress[0].to[0].ipBlock.except[0]: Invalid value: \"11.0.0.0/16\": must be a strict subset of `cidr`",
                "networking.k8s.io/v1/networkpolicies|'spec':{'egress':[{'to':[{}]}]}|spec.egress[0].to[0]: Required value: must specify a peer",
                "networking.k8s.io/v1/networkpolicies|'spec':{'egress':[{'ports':[{'endPort':5}]}]}|spec.egress[0].ports[0].endPort: Invalid value: 5: may not be specified when `port` is not specified",
                "v1/persistentvolumes|'spec':{'accessModes':['ReadWriteOnce'],'hostPath':{'path':'/a'}}|spec.capacity: Required value",
                "v1/persistentvolumes|'spec':{'capacity':{'storage':'1Gi'},'accessModes':['ReadWriteOnce']}|spec: Required value: must specify a volume type",
                "v1/persistentvolumes|'spec':{'capacity':{'storage':'1Gi'},'accessModes':['ReadWriteOnce'],'local':{'path':'/a'}}|spec.nodeAffinity: Required value: Local volume requires node affinity",
                "admissionregistration.k8s.io/v1/validatingwebhookconfigurations|'webhooks':[{'name':'a.b.c','sideEffects':'None','admissionReviewVersions':['v1'],'clientConfig':{}}]|webhooks[0].clientConfig: Required value: exactly one of url or service is required",
                "admissionregistration.k8s.io/v1/mutatingwebhookconfigurations|'webhooks':[{'name':'a.b.c','sideEffects':'None','admissionReviewVersions':['v1'],'clientConfig':{'url':'http://a'}}]|webhooks[0].clientConfig.url: Invalid value: \"http\": 'https' is the only allowed URL scheme; desired format: https://host[/path]",
                "admissionregistration.k8s.io/v1/mutatingwebhookconfigurations|'webhooks':[{'name':'a.b.c','sideEffects':'None','admissionReviewVersions':['v1'],'clientConfig':{'url':'https://my_host/'}}]|webhooks[0].clientConfig.url: Invalid value: \"\": host must be specified; desired format: https://host[/path]",
                "v1/limitranges|'spec':{'limits':[{'type':'Container','min':{'cpu':'2'},'max':{'cpu':'1'}}]}|spec.limits[0].min[cpu]: Invalid value: \"2\": min value 2 is greater than max value 1",
                "networking.k8s.io/v1/ingressclasses|'spec':{'controller':'nginx'}|spec.controller: Invalid value: \"nginx\": must be a domain-prefixed path (such as \"acme.io/foo\")",
                "networking.k8s.io/v1/servicecidrs|'spec':{}|spec.cidrs: Required value: at least one CIDR required",
                "networking.k8s.io/v1/ipaddresses|'spec':{'parentRef':{'resource':'services','name':'a'}}|metadata.name: Invalid value: \"a\": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
                "storage.k8s.io/v1/volumeattributesclasses|'driverName':'a.b'|parameters: Required value: must contain at least one key/value pair",
                "storage.k8s.io/v1/volumeattachments|'spec':{'attacher':'a.b','nodeName':'n'}|spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName",
                "node.k8s.io/v1/runtimeclasses|'handler':'a','overhead':{'podFixed':{'cpu':'-1'}}|overhead.limits[cpu]: Invalid value: \"-1\": must be greater than or equal to 0",
                "apps/v1/controllerrevisions|'revision':1|data: Required value: data is mandatory",
                "v1/podtemplates|'template':{'spec':{}}|template.spec.containers: Required value",
                "v1/endpoints|'subsets':[{'addresses':[{'ip':'db'}],'ports':[{'port':0}]}]|subsets[0].addresses[0].ip: Invalid value: \"db\": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
                "v1/events|'involvedObject':{'kind':'Pod','name':'p','namespace':'m'}|involvedObject.namespace: Invalid value: \"m\": does not match event.namespace",
                "apiregistration.k8s.io/v1/apiservices|'spec':{'group':'b.c','version':'v1','groupPriorityMinimum':1,'versionPriority':1}|metadata.name: Invalid value: \"a\": must be `spec.version+\".\"+spec.group`: \"v1.b.c\"",
                "certificates.k8s.io/v1/certificatesigningrequests|'spec':{'request':'YQ==','signerName':'a.b/c','usages':['any']}|spec.request: Invalid value: \"YQ==\": PEM block type must be CERTIFICATE REQUEST",
                "flowcontrol.apiserver.k8s.io/v1/flowschemas|'spec':{'matchingPrecedence':20000,'priorityLevelConfiguration':{'name':'a'}}|spec.matchingPrecedence: Invalid value: 20000: must not be greater than 10000",
                "admissionregistration.k8s.io/v1/validatingadmissionpolicies|'spec':{'validations':[{'expression':'true'}]}|spec.matchConstraints: Required value",
                "admissionregistration.k8s.io/v1/validatingadmissionpolicybindings|'spec':{'policyName':'p','validationActions':['Deny'],'matchResources':{'namespaceSelector':{'matchExpressions':[{'key':'a','operator':'Is'}]}}}|spec.matchResources.namespaceSelector.matchExpressions[0].operator: Invalid value: \"Is\": not a valid selector operator",
                "admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings|'spec':{'policyName':'p','paramRef':{'selector':{'matchExpressions':[{'key':'a','operator':'In'}]},'parameterNotFoundAction':'Deny'}}|spec.paramRef.selector.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
                "apps/v1/daemonsets|" + DAEMON
                        + ",'updateStrategy':{'rollingUpdate':{'maxUnavailable':0}}}|spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0",
                "v1/resourcequotas|'spec':{'hard':{'storage':'1'}}|spec.hard[storage]: Invalid value: \"storage\": must be a standard resource for quota",
                "v1/resourcequotas|'spec':{'hard':{'pods':'1500m'}}|spec.hard[pods]: Invalid value: \"1500m\": must be an integer",
                "v1/resourcequotas|'spec':{'hard':{'cpu':'1'},'scopes':['BestEffort']}|spec.scopes: Invalid value: [\"BestEffort\"]: unsupported scope applied to resource",
                "v1/resourcequotas|'spec':{'scopes':['Terminating','NotTerminating']}|spec.scopes: Invalid value: [\"Terminating\",\"NotTerminating\"]: conflicting scopes",
                "policy/v1/poddisruptionbudgets|'spec':{'minAvailable':'101%'}|spec.minAvailable: Invalid value: \"101%\": must not be greater than 100%",
                "networking.k8s.io/v1/ingresses|'spec':{'defaultBackend':" + BACKEND
                        + ",'rules':[{'host':'10.0.0.1'}]}|spec.rules[0].host: Invalid value: \"10.0.0.1\": must be a DNS name, not an IP address",
                "networking.k8s.io/v1/ingresses|'spec':{'defaultBackend':" + BACKEND
                        + ",'tls':[{'hosts':['a_b']}]}|spec.tls[0].hosts[0]: Invalid value: \"a_b\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
                "networking.k8s.io/v1/ingresses|'spec':{'rules':[{'http':{'paths':[{'path':'/a/../b','pathType':'Prefix','backend':"
                        + BACKEND
                        + "}]}}]}|spec.rules[0].http.paths[0].path: Invalid value: \"/a/../b\": must not contain '/../'",
                "discovery.k8s.io/v1/endpointslices|'addressType':'IPv4','endpoints':[{'addresses':['10.0.0.1'],'hostname':'A'}]|endpoints[0].hostname: Invalid value: \"A\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')",
                "discovery.k8s.io/v1/endpointslices|'addressType':'IPv4','endpoints':[{'addresses':['fd00::1']}]|endpoints[0].addresses: Invalid value: \"fd00::1\": must be an IPv4 address"
            })
    void errorsUseUpstreamsMessages(String resource, String rest, String problem) {
        assertThat(create(resource, named(resource, rest))).first().isEqualTo(problem);
    }

    @Test
    void crdNameMustMatchItsPluralAndGroup() {
        String resource = "apiextensions.k8s.io/v1/customresourcedefinitions";

        assertThat(create(resource, DEFINITION)).isEmpty();
        assertThat(create(resource, DEFINITION.replace("tills.shop", "till.shop")))
                .containsExactly("metadata.name: Invalid value: \"till.shop.example\": must be"
                        + " spec.names.plural+\".\"+spec.group");
        assertThat(create(resource, DEFINITION.replace("'storage':true", "'storage':false")))
                .containsExactly(
                        "spec.versions: Invalid value: \"v1\": must have exactly one version marked as storage version",
                        "status.storedVersions: Invalid value: \"\": must have at least one stored version");
        assertThat(create(resource, DEFINITION.replace("shop.example", "shop.k8s.io")))
                .first()
                .asString()
                .startsWith("metadata.annotations[api-approved.kubernetes.io]: Required value: protected groups");
        assertThat(create(resource, DEFINITION.replace("'scope'", "'preserveUnknownFields':true,'scope'")))
                .first()
                .asString()
                .startsWith("spec.preserveUnknownFields: Invalid value: true: cannot set to true");
        assertThat(update(resource, DEFINITION, DEFINITION.replace("'tills'", "'tolls'")))
                .contains("spec.names.plural: Invalid value: \"tolls\": field is immutable");
    }

    @Test
    void webhookMatchConditionMustCompileOnWrite() {
        String resource = "admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
        String good = named(resource, WEBHOOK.replace("}]", ",'matchConditions':[{'name':'c','expression':'true'}]}]"));
        String bad = good.replace("'true'", "'object.'");

        assertThat(create(resource, good)).isEmpty();
        assertThat(create(resource, bad))
                .singleElement()
                .asString()
                .startsWith(
                        "webhooks[0].matchConditions[0].expression: Invalid value: \"object.\": compilation failed");
        assertThat(update(resource, good, bad)).hasSize(1);
        assertThat(update(resource, bad, bad.replace("https://a/b", "https://a/c")))
                .as("one that an earlier release stored")
                .isEmpty();
    }

    @Test
    void resourceClaimListsAreLimited() {
        String claims = "resource.k8s.io/v1/resourceclaims";
        String selectors = String.join(",", Collections.nCopies(33, "{'cel':{'expression':'true'}}"));
        String constraints = String.join(",", Collections.nCopies(33, "{'matchAttribute':'a.b/c'}"));
        String devices = "'spec':{'devices':{'requests':[{'name':'r','exactly':{'deviceClassName':'c','selectors':["
                + selectors + "]}}],'constraints':[" + constraints + "]}}";

        assertThat(create(claims, named(claims, devices)))
                .contains(
                        "spec.devices.constraints: Too many: 33: must have at most 32 items",
                        "spec.devices.requests[0].exactly.selectors: Too many: 33: must have at most 32 items");
    }

    @Test
    void volumeSourceIsImmutable() {
        String before = "{'metadata':{'name':'a'}," + VOLUME + "}";

        assertThat(update("v1/persistentvolumes", before, before.replace("1Gi", "2Gi")))
                .isEmpty();
        assertThat(update("v1/persistentvolumes", before, before.replace("'/a'", "'/b'")))
                .containsExactly(
                        "spec.persistentvolumesource: Forbidden: spec.persistentvolumesource is immutable after"
                                + " creation");
    }

    @Test
    void expansionSecretCanBeAddedToAVolume() {
        String before = "{'metadata':{'name':'a'},"
                + VOLUME.replace("'hostPath':{'path':'/a'}", "'csi':{'driver':'a.b','volumeHandle':'v'%s}") + "}";
        String secret = ",'controllerExpandSecretRef':{'name':'%s','namespace':'n'}";

        assertThat(update("v1/persistentvolumes", before.formatted(""), before.formatted(secret.formatted("s"))))
                .isEmpty();
        assertThat(update(
                        "v1/persistentvolumes",
                        before.formatted(secret.formatted("s")),
                        before.formatted(secret.formatted("t"))))
                .hasSize(1);
    }

    @Test
    void priorityIsImmutable() {
        String before = "{'metadata':{'name':'a'},'value':1}";

        assertThat(update("scheduling.k8s.io/v1/priorityclasses", before, before.replace("1}", "2}")))
                .containsExactly("value: Forbidden: may not be changed in an update.");
    }

    @Test
    void onlySchedulingAndResourcesOfASuspendedJobMayChange() {
        String job = "{'metadata':{'name':'a','namespace':'n'},'spec':{'suspend':true,'template':{'spec':{%s"
                + "'restartPolicy':'Never','containers':[{'name':'a','image':'%s'}]}}}}";

        assertThat(update("batch/v1/jobs", job.formatted("", "i"), job.formatted("'nodeSelector':{'a':'b'},", "i")))
                .isEmpty();
        assertThat(update("batch/v1/jobs", job.formatted("", "i"), job.formatted("", "j")))
                .singleElement()
                .asString()
                .startsWith("spec.template: Invalid value: ")
                .endsWith("field is immutable");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{'topologyKey':'/a'}]}}|spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Invalid value: \"/a\": prefix part must be non-empty",
                "'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':{'nodeSelectorTerms':[]}}}|spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms: Required value: must have at least one node selector term",
                "'topologySpreadConstraints':[{'topologyKey':'zone','whenUnsatisfiable':'ScheduleAnyway'}]|spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero",
                "'securityContext':{'runAsUser':-1}|spec.securityContext.runAsUser: Invalid value: -1: must be between 0 and 2147483647, inclusive",
                "'securityContext':{'seccompProfile':{'type':'Localhost'}}|spec.securityContext.seccompProfile.localhostProfile: Required value: must be set when seccomp type is Localhost"
            })
    void podPlacementAndPrivilegesAreValidated(String spec, String problem) {
        assertThat(create("v1/pods", named("v1/pods", "'spec':{" + spec + ",'containers':[{'name':'a','image':'i'}]}")))
                .containsExactly(problem);
    }

    @Test
    void volumeDeviceMustReferToAVolumeThatIsNotMounted() {
        assertThat(create("v1/pods", named("v1/pods", """
            'spec':{'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'c'}}],'containers':[{'name':'a','image':'i',
             'volumeMounts':[{'name':'v','mountPath':'/v'}],
             'volumeDevices':[{'name':'v','devicePath':'/dev/a'},{'name':'w','devicePath':'/dev/b'}]}]}\
            """)))
                .containsExactly(
                        "spec.containers[0].volumeMounts[0].name: Invalid value: \"v\": must not already exist in volumeDevices",
                        "spec.containers[0].volumeDevices[0].name: Invalid value: \"v\": must not already exist in"
                                + " volumeMounts",
                        "spec.containers[0].volumeDevices[1].name: Not found: \"w\"");
    }

    @Test
    void storedVersionCannotBeRemovedFromTheCrd() {
        String before = DEFINITION.substring(0, DEFINITION.length() - 1) + ",'status':{'storedVersions':['v1']}}";
        String after = before.replace("{'name':'v1'", "{'name':'v2'").replace("['v1']", "['v1','v2']");

        assertThat(update("apiextensions.k8s.io/v1/customresourcedefinitions", before, after))
                .containsExactly(
                        "status.storedVersions[0]: Invalid value: \"v1\": missing from spec.versions; v1 was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in v1 and removes v1 from status.storedVersions");
    }
}
