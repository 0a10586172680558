package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.status.doctor.check.CheckResult.Status;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.doctor.facts.ServerReport.Member;
import io.kvorum.status.doctor.facts.WebhookFacts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {
    private static final Fact<List<NodeFacts>> NODE_A =
            Fact.of(List.of(new NodeFacts("a", "10.0.0.1", "", "", List.of())));
    private static final Member A = new Member("1", "a", "10.0.0.1", false);
    private static final Member B = new Member("2f", "b", "10.0.0.2", false);

    @Test
    void loadBalancerOfAnAgentMustBeInEveryCertificate() {
        var nodes = Fact.of(List.of(new NodeFacts("agent", "10.0.0.9", "", "LB.example", List.of())));
        var certificates = new TreeMap<>(Map.of("a", Fact.of(List.of("*.example")), "b", Fact.of(List.of("b"))));
        assertThat(CertificateCheck.judge(certificates, new TreeMap<>(), nodes, List.of())
                        .findings())
                .extracting(Finding::problem)
                .containsExactly("the certificate of b lacks lb.example");
    }

    @Test
    void addressThroughWhichAServerJoinedIsNotRequired() {
        var nodes = Fact.of(List.of(new NodeFacts("b", "10.0.0.2", "", "10.0.0.1", List.of())));

        assertThat(CertificateCheck.judge(
                                new TreeMap<>(Map.of("b", Fact.of(List.of("b")))),
                                new TreeMap<>(Map.of("b", flag("x"))),
                                nodes,
                                List.of())
                        .status())
                .isEqualTo(Status.PASSED);
    }

    @Test
    void brokenTaskOfAnAgentIsFixedByRestartingItsService() {
        assertThat(TaskCheck.ofAgent("a", Fact.of(List.of("y: hung")), "k3s-agent")
                        .findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.command()).endsWith("systemctl restart k3s-agent"));
        assertThat(TaskCheck.ofAgent("a", Fact.of(List.of()), "k3s-agent").status())
                .isEqualTo(Status.PASSED);
        assertThat(TaskCheck.ofAgent("a", Fact.unknown("refused"), "k3s-agent").status())
                .isEqualTo(Status.SKIPPED);
    }

    @Test
    void addressOfOneServerIsNotALoadBalancer() {
        var profile = new ServerProfile(
                "a",
                true,
                List.of("10.0.0.1"),
                new TreeMap<>(Map.of("a.example", "--tls-san", "10.0.0.1", "--server")),
                new TreeMap<>());
        assertThat(CertificateCheck.judge(
                                new TreeMap<>(Map.of("b", Fact.of(List.of("b")))),
                                new TreeMap<>(Map.of("a", Fact.of(profile))),
                                NODE_A,
                                List.of())
                        .status())
                .isEqualTo(Status.PASSED);
    }

    @Test
    void flagFindingProposesTheValueOfTheMajority() {
        List<Finding> findings = FlagCheck.judge(
                        new TreeMap<>(Map.of("a", flag("x"), "b", flag("it's"), "c", flag("it's"))))
                .findings();
        assertThat(findings).extracting(Finding::node).containsExactly("a");
        assertThat(findings.getFirst().command()).contains("'cluster-domain: \"it'\\''s\"'");
    }

    @Test
    void removalIsAdvisedForAnUnreachableMemberWithoutANode() {
        assertThat(MemberChecks.withoutNode("a", Fact.of(List.of(A, B)), NODE_A, new TreeMap<>(), List.of())
                        .findings())
                .extracting(Finding::command)
                .containsExactly("etcdctl member remove 2f");
    }

    @Test
    void serverWithoutAKubeletNeedsNoNode() {
        var profile = new ServerProfile("b", false, List.of(), new TreeMap<>(), new TreeMap<>());
        assertThat(MemberChecks.withoutNode(
                                "a",
                                Fact.of(List.of(A, B)),
                                NODE_A,
                                new TreeMap<>(Map.of("b", Fact.of(profile))),
                                List.of())
                        .status())
                .isEqualTo(Status.PASSED);
    }

    @Test
    void membersAreNotCheckedIfTheNodeListIsUnavailable() {
        assertThat(MemberChecks.withoutNode("a", Fact.of(List.of(A)), Fact.unknown("down"), new TreeMap<>(), List.of())
                        .status())
                .isEqualTo(Status.SKIPPED);
    }

    @Test
    void onlyVotersCountAsServers() {
        assertThat(MemberChecks.count(Fact.of(List.of(A, B)), "url").status()).isEqualTo(Status.FAILED);
        assertThat(MemberChecks.count(Fact.of(List.of(A, new Member("3", "c", "", true))), "url")
                        .status())
                .isEqualTo(Status.PASSED);
        assertThat(MemberChecks.count(Fact.unknown("down"), "url").status()).isEqualTo(Status.SKIPPED);
    }

    @Test
    void failingWebhookIsReportedWithAQuotedName() {
        String message =
                "failed calling webhook \"w.example\": refused; to remove the webhook, run: kubectl delete validatingwebhookconfiguration a;b";
        Finding finding = webhooks(false, write(500, message)).findings().getFirst();
        assertThat(finding.problem()).isEqualTo("webhook w.example blocks the creation of a Pod: refused");
        assertThat(finding.command()).endsWith("kubectl delete validatingwebhookconfiguration 'a;b'");
    }

    @Test
    void webhookWithoutEndpointsIsReportedEvenIfNoDryRunMatchesIt() {
        assertThat(webhooks(true, write(201, "")).status()).isEqualTo(Status.FAILED);
    }

    @Test
    void policyIsReportedOnlyIfItDeniesEverything() {
        var denied = write(400, "admission webhook \"w.example\" denied the request: no");
        assertThat(webhooks(false, denied, write(201, "")).status()).isEqualTo(Status.PASSED);
        assertThat(webhooks(false, denied, denied).status()).isEqualTo(Status.FAILED);
    }

    @Test
    void dryRunThatFailsForAnotherReasonIsSkipped() {
        assertThat(webhooks(false, write(503, "no quorum")).status()).isEqualTo(Status.SKIPPED);
    }

    private static Fact<ServerProfile> flag(String domain) {
        return Fact.of(new ServerProfile(
                "", true, List.of(), new TreeMap<>(), new TreeMap<>(Map.of("cluster-domain", domain))));
    }

    private static WebhookFacts.DryRun write(int status, String message) {
        return new WebhookFacts.DryRun("a Pod", Fact.of(new WebhookFacts.Outcome(status, message)));
    }

    private static CheckResult webhooks(boolean lacksEndpoints, WebhookFacts.DryRun... writes) {
        var webhook = new WebhookFacts.Webhook(
                "validatingwebhookconfiguration", "a;b", "w.example", true, "ns/svc", Fact.of(lacksEndpoints));
        return WebhookCheck.judge("a", Fact.of(new WebhookFacts(List.of(webhook), List.of(writes))));
    }
}
