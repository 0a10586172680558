package io.kvorum.network.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvorum.model.IpFamily;
import io.kvorum.network.NftRuleset;
import io.kvorum.network.NodeWithPod;
import io.kvorum.network.policy.PolicyPod.PortName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the kernel's rules after an incremental change equal those after a full load. */
@Tag("slow")
class PolicyChangesTest {
    private static final List<String> RULES = List.of(
            "{from: [{podSelector: {matchLabels: {app: a}}}]}",
            "{from: [{podSelector: {matchLabels: {app: b}}}], ports: [{port: 80}, {port: 70, endPort: 90}]}",
            "{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}], ports: [{port: 53, protocol: UDP}]}",
            "{from: [{namespaceSelector: {}}], ports: [{port: web}, {port: 5000, protocol: SCTP}]}",
            "{ports: [{port: 85}]}",
            "{}");

    private final Random random = new Random(7);

    private <T> List<T> some(List<T> all) {
        return all.stream().filter(each -> random.nextInt(3) == 0).toList();
    }

    private NftRuleset someRuleset() {
        List<NetworkPolicy> policies = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            String app = List.of("a", "b", "c").get(random.nextInt(3));
            String rules = String.join(", ", some(RULES));
            policies.add(Serialization.unmarshal(
                    """
                    apiVersion: networking.k8s.io/v1
                    kind: NetworkPolicy
                    metadata: {name: some, namespace: shop}
                    spec: {podSelector: {matchLabels: {app: %s}}, ingress: [%s], egress: [%s]}
                    """.formatted(app, rules, rules.replace("from:", "to:")), NetworkPolicy.class));
        }
        List<PolicyPod> pods = new ArrayList<>();
        for (int i = 2; i < 9; i++) {
            if (random.nextBoolean()) {
                pods.add(new PolicyPod(
                        "shop",
                        Map.of("app", List.of("a", "b", "c").get(random.nextInt(3))),
                        "10.42.0." + i,
                        new TreeMap<>(Map.of(new PortName("tcp", "web"), 8000 + random.nextInt(2))),
                        random.nextInt(4) == 0 ? "other" : "node"));
            }
        }
        return PolicyTable.of(
                new PolicyTable.View(IpFamily.IPV4, policies, Map.of("shop", Map.of()), pods),
                "node",
                List.of(PolicyTable.REJECT),
                _ -> {});
    }

    /** Each chain and set as one text, because their order reflects only when they were added. */
    private static SortedSet<String> inKernel(NodeWithPod hosts) {
        String listed = hosts.in("node", "nft", "-s", "list", "ruleset").replaceAll("\\s+", " ");
        return Arrays.stream(listed.split("(?= (?:chain|set|map) [a-z0-9-]+ \\{)"))
                .map(part -> Arrays.stream(part.split("[ ,{}]+")).sorted().collect(Collectors.joining(" ")))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void anIncrementalChangeEqualsAFullLoad() {
        try (var hosts = new NodeWithPod()) {
            NftRuleset before = PolicyTable.NONE;
            for (int round = 0; round < 60; round++) {
                NftRuleset after = someRuleset();
                hosts.load("node", after.changeFrom(before));
                SortedSet<String> changed = inKernel(hosts);

                hosts.load("node", after.whole());

                assertThat(changed).as("round " + round).isEqualTo(inKernel(hosts));
                before = after;
            }
            assertThat(before.isEmpty())
                    .as("the last one must have shown something")
                    .isFalse();
        }
    }

    @Test
    void policyOverTheBudgetIsolatesOnlyItsOwnPods() {
        String rules = IntStream.range(0, 5000)
                .mapToObj(i -> "{from: [{ipBlock: {cidr: 10.%d.%d.1/32}}], ports: [{port: %d, endPort: 65535}]}"
                        .formatted(i / 250, i % 250, i + 1))
                .collect(Collectors.joining(", "));
        List<NetworkPolicy> policies = List.of(ingress("huge", rules), ingress("shop", "{ports: [{port: 80}]}"));
        List<PolicyPod> pods = List.of(
                new PolicyPod("huge", Map.of(), "10.42.0.2", new TreeMap<>(), "node"),
                new PolicyPod("shop", Map.of(), "10.42.0.3", new TreeMap<>(), "node"));
        List<NetworkPolicy> overBudget = new ArrayList<>();

        String script = PolicyTable.of(
                        new PolicyTable.View(IpFamily.IPV4, policies, Map.of(), pods),
                        "node",
                        List.of(PolicyTable.REJECT),
                        overBudget::add)
                .whole();

        assertThat(overBudget).containsExactly(policies.getFirst());
        assertThat(script)
                .contains("10.42.0.2 : jump refuse", "10.42.0.3 : jump in-")
                .hasSizeLessThan(10_000);
        try (var hosts = new NodeWithPod()) {
            hosts.load("node", script);
        }
    }

    private static NetworkPolicy ingress(String namespace, String rules) {
        return Serialization.unmarshal("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: some, namespace: %s}
                spec: {podSelector: {}, ingress: [%s]}
                """.formatted(namespace, rules), NetworkPolicy.class);
    }

    @Test
    void unchangedRulesAreNotRewritten() {
        for (int seed = 0; seed < 20; seed++) {
            random.setSeed(seed);
            NftRuleset before = someRuleset();
            random.setSeed(seed);
            NftRuleset rebuilt = someRuleset();

            assertThat(rebuilt.changeFrom(before)).as("seed %d", seed).isEmpty();
        }
    }
}
