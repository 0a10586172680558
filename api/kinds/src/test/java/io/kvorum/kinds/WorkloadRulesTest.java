package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules that upstream documents for Jobs, DaemonSets and their pods. */
final class WorkloadRulesTest {
    private static final String POD = "'restartPolicy':'Never','containers':[{'name':'a','image':'i'}]";

    private static List<String> job(String spec) {
        return ValidationFixture.create(
                "batch/v1",
                "jobs",
                "{'metadata':{'name':'a','namespace':'n'},'spec':{%s,'template':{'spec':{%s}}}}".formatted(spec, POD));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'completionMode':'Indexed','completions':9,'backoffLimitPerIndex':1,'maxFailedIndexes':3",
                "'completionMode':'Indexed','completions':9,'successPolicy':{'rules':[{'succeededIndexes':'0,2-4','succeededCount':4}]}",
                "'podFailurePolicy':{'rules':[{'action':'FailJob','onExitCodes':{'containerName':'a','operator':'In','values':[1,42]}},{'action':'Ignore','onPodConditions':[{'type':'DisruptionTarget'}]}]}",
                "'managedBy':'kueue.x-k8s.io/multikueue'"
            })
    void validJobHasNoErrors(String spec) {
        assertThat(job(spec)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'backoffLimitPerIndex':1|spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode",
                "'completionMode':'Indexed','completions':2,'maxFailedIndexes':1|spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified",
                "'completionMode':'Indexed','completions':2,'parallelism':100001|spec.parallelism: Invalid value: 100001: must be less than or equal to 100000 when completion mode is Indexed",
                "'completionMode':'Indexed','completions':100001,'backoffLimitPerIndex':1|spec.maxFailedIndexes: Required value: must be specified when completions is above 100000",
                "'completionMode':'Indexed','completions':9,'successPolicy':{'rules':[{'succeededIndexes':'3-2'}]}|spec.successPolicy.rules[0].succeededIndexes: Invalid value: \"3-2\": error parsing succeededIndexes: non-increasing order, previous: 3, current: 2",
                "'completionMode':'Indexed','completions':9,'successPolicy':{'rules':[{'succeededCount':10}]}|spec.successPolicy.rules[0].succeededCount: Invalid value: 10: must be less than or equal to 9 (the number of specified completions)",
                "'podFailurePolicy':{'rules':[{'action':'FailIndex','onPodConditions':[{'type':'DisruptionTarget'}]}]}|spec.podFailurePolicy.rules[0].action: Invalid value: \"FailIndex\": requires the backoffLimitPerIndex to be set",
                "'podFailurePolicy':{'rules':[{'action':'Count','onExitCodes':{'operator':'In','values':[0]}}]}|spec.podFailurePolicy.rules[0].onExitCodes.values[0]: Invalid value: 0: must not be 0 for the In operator",
                "'podFailurePolicy':{'rules':[{'action':'Count','onExitCodes':{'operator':'In','values':[2,1]}}]}|spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [2,1]: must be ordered",
                "'podFailurePolicy':{'rules':[{'action':'Count','onExitCodes':{'containerName':'b','operator':'In','values':[1]}}]}|spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: \"b\": must be one of the container or initContainer names in the pod template",
                "'podFailurePolicy':{'rules':[{'action':'Count'}]}|spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required",
                "'podFailurePolicy':{'rules':[]},'podReplacementPolicy':'TerminatingOrFailed'|spec.podReplacementPolicy: Unsupported value: \"TerminatingOrFailed\": supported values: \"Failed\"",
                "'managedBy':'kueue'|spec.managedBy: Invalid value: \"kueue\": must be a domain-prefixed path (such as \"acme.io/foo\")"
            })
    void jobErrorsUseUpstreamsMessages(String spec, String problem) {
        assertThat(job(spec)).containsExactly(problem);
    }

    @Test
    void podFailurePolicyRequiresRestartPolicyNever() {
        assertThat(ValidationFixture.create("batch/v1", "jobs", """
                {'metadata':{'name':'a','namespace':'n'},'spec':{'podFailurePolicy':{'rules':[]},
                 'template':{'spec':{%s}}}}""".formatted(POD.replace("Never", "OnFailure"))))
                .containsExactly("spec.template.spec.restartPolicy: Invalid value: \"OnFailure\": only \"Never\" is"
                        + " supported when podFailurePolicy is specified");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'hostPID':true,'shareProcessNamespace':true|spec.securityContext.shareProcessNamespace: Invalid value: true: ShareProcessNamespace and HostPID cannot both be enabled",
                "'hostUsers':false,'hostNetwork':true|spec.hostNetwork: Forbidden: when `hostUsers` is false",
                "'securityContext':{'appArmorProfile':{'type':'Localhost'}}|spec.securityContext.appArmorProfile.localhostProfile: Required value: must be set when AppArmor type is Localhost",
                "'volumes':[{'name':'v','secret':{'secretName':'s','defaultMode':512}}]|spec.volumes[0].secret.defaultMode: Invalid value: 512: must be a number between 0 and 0777 (octal), both inclusive",
                "'volumes':[{'name':'v','projected':{'sources':[{'serviceAccountToken':{'path':'t','expirationSeconds':60}}]}}]|spec.volumes[0].projected.sources[0].serviceAccountToken.expirationSeconds: Invalid value: 60: may not specify a duration less than 10 minutes",
                "'volumes':[{'name':'v','projected':{'sources':[{'configMap':{'name':'c','items':[{'key':'k','path':'../k'}]}}]}}]|spec.volumes[0].projected.sources[0].configMap.items[0].path: Invalid value: \"../k\": must not contain '..'",
                "'topologySpreadConstraints':[{'maxSkew':1,'topologyKey':'zone','whenUnsatisfiable':'ScheduleAnyway','matchLabelKeys':['a']}]|spec.topologySpreadConstraints[0].matchLabelKeys: Forbidden: must not be specified when labelSelector is not set"
            })
    void podErrorsUseUpstreamsMessages(String spec, String problem) {
        assertThat(pod(spec + "," + POD)).containsExactly(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'volumeMounts':[{'name':'v','mountPath':'/v','subPath':'a','subPathExpr':'b'}]|volumeMounts[0].subPathExpr: Invalid value: \"b\": subPathExpr and subPath are mutually exclusive",
                "'volumeMounts':[{'name':'v','mountPath':'/v','mountPropagation':'Bidirectional'}]|volumeMounts.mountPropagation: Forbidden: Bidirectional mount propagation is available only to privileged containers",
                "'volumeMounts':[{'name':'v','mountPath':'/v','recursiveReadOnly':'Enabled'}]|volumeMounts.recursiveReadOnly: Forbidden: may only be specified when readOnly is true",
                "'readinessProbe':{'tcpSocket':{'port':1},'terminationGracePeriodSeconds':5}|readinessProbe.terminationGracePeriodSeconds: Invalid value: 5: must not be set for readinessProbes",
                "'ports':[{'containerPort':1,'hostPort':80},{'containerPort':2,'hostPort':80}]|ports[1].hostPort: Duplicate value: \"TCP//80\""
            })
    void containerErrorsUseUpstreamsMessages(String container, String problem) {
        assertThat(pod("'volumes':[{'name':'v','emptyDir':{}}],'containers':[{'name':'a','image':'i',%s}]"
                        .formatted(container)))
                .containsExactly("spec.containers[0]." + problem);
    }

    private static List<String> pod(String spec) {
        return ValidationFixture.create(
                "v1", "pods", "{'metadata':{'name':'a','namespace':'n'},'spec':{%s}}".formatted(spec));
    }
}
