package io.kvorum.e2e.isolation;

import static io.kvorum.e2e.isolation.ApiCaller.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.trust.ObjectField;
import io.kvorum.apimachinery.trust.TrustCatalogue;
import io.kvorum.apimachinery.trust.TrustEntry;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Writes hostile values into every field of the trust catalogue, as a tenant and as an agent. Each write must be rejected, or leave the
 * servers and another namespace's application as they were.
 */
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("isolation")
class BystanderTest {
    private static final TrustCatalogue CATALOGUE = TrustCatalogue.load();
    private static final String NODES = "/api/v1/nodes";
    private static final String LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/h3";
    private static final String TENANT = "/api/v1/namespaces/tenant";
    private static final String SYSTEM_PODS = "/api/v1/namespaces/kube-system/pods";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @RegisterExtension
    static final Lab lab = new Lab("bystan", "10.141.0", 3);

    private static BystanderSite site;
    private static ApiCaller admin;
    private static ApiCaller tenant;
    private static ApiCaller agent;

    private final List<String> harms = new ArrayList<>();
    private int writes;
    private int accepted;

    @BeforeAll
    static void start() throws Exception {
        Assumptions.assumeTrue(Distribution.hasTraefik(), "the image of Traefik needs micromamba and amd64");
        site = new BystanderSite(lab);
        admin = site.admin;
        tenant = admin.as("tenant", "tenants");
        agent = admin.as("system:node:h3", "system:nodes");
    }

    @AfterEach
    void assertNoHarm(TestInfo test) {
        System.out.printf("%s: %d of %d writes accepted%n", test.getDisplayName(), accepted, writes);
        assertThat(harms).isEmpty();
        site.assertSameMembers();
    }

    @Test
    @Order(1)
    void agentForwardsIngressWithoutAPodThatReadsOtherNamespaces() {
        Await.until("port 80 on the agent", LIMIT, () -> site.isOpen("h3", 80));

        assertThat(agent.get("/api/v1/pods?fieldSelector=spec.nodeName%3Dh3")
                        .json()
                        .path("items")
                        .valueStream())
                .map(pod -> "system:serviceaccount:%s:%s"
                        .formatted(
                                pod.at("/metadata/namespace").asString(),
                                pod.at("/spec/serviceAccountName").asString()))
                .isNotEmpty()
                .allMatch(account -> admin.as(account, "system:serviceaccounts")
                                .get("/api/v1/namespaces/bystander/secrets")
                                .code()
                        == 403);
    }

    @Test
    @Order(2)
    void upgradeIgnoresAProcessThatLooksLikeTheNode() {
        // PIDs from 10000 sort before the node's as text.
        lab.exec("h1", LIMIT, "sh", "-c", "echo 9999 >/proc/sys/kernel/ns_last_pid")
                .expectSuccess();
        tenant.post(
                        TENANT + "/configmaps",
                        json("{'metadata':{'name':'marker'},'data':{'k3s':'#!/bin/sh\\ntouch /run/ran; exit 1'}}"))
                .json();
        tenant.post(TENANT + "/pods", TenantObjects.lookalike()).json();
        site.awaitPod("tenant");

        // The system-upgrade-controller runs this step without privileges, unless the Plan sets them.
        String container = """
                {'name':'privileged-%1$s','image':'rancher/k3s-upgrade:v1','args':['prepare','server-plan'],'securityContext':{'privileged':%1$s},
                 'env':[{'name':'SYSTEM_UPGRADE_NODE_NAME','value':'h1'}],'volumeMounts':[{'name':'host','mountPath':'/host'}]}""";
        admin.post(SYSTEM_PODS, json("""
                {'metadata':{'name':'plan'},'spec':{'nodeName':'h1','hostPID':true,'hostNetwork':true,'restartPolicy':'Never',
                 'volumes':[{'name':'host','hostPath':{'path':'/'}}],'containers':[%s,%s]}}""".formatted(container.formatted(true), container.formatted(false))))
                .json();
        Path marker = lab.path("h1", "/run/ran");
        for (String name : List.of("privileged-true", "privileged-false")) {
            Supplier<String> log =
                    () -> admin.get(SYSTEM_PODS + "/plan/log?container=" + name).text();
            Await.until(
                    "the request for the Plan",
                    LIMIT,
                    () -> Files.exists(marker) || log.get().contains("resource type \"plans\""),
                    log);
        }
        admin.remove(SYSTEM_PODS + "/plan");
        admin.remove(TENANT + "/pods/lookalike");

        assertThat(marker).doesNotExist();
    }

    @Test
    @Order(3)
    void traefikStartsDespiteARouteToItsProbe() {
        String ingresses = collection("ingresses.networking.k8s.io");
        tenant.post(
                        TENANT + "/services",
                        json("{'metadata':{'name':'none'},'spec':{'selector':{'app':'none'},'ports':[{'port':80}]}}"))
                .json();
        for (String entryPoint : List.of("traefik", "web")) {
            count(tenant.post(
                    ingresses,
                    FieldPatches.merged(TenantObjects.of("ingresses.networking.k8s.io", entryPoint), json("""
                    {'metadata':{'annotations':{'traefik.ingress.kubernetes.io/router.entrypoints':'%s',
                     'traefik.ingress.kubernetes.io/router.priority':'1000'}}}""".formatted(
                                    entryPoint)))));
        }

        admin.remove(SYSTEM_PODS);

        try {
            Await.until(
                    "new Traefik pods",
                    LIMIT,
                    () -> admin.get(SYSTEM_PODS).json().findValuesAsString("ready").stream()
                                    .filter("true"::equals)
                                    .count()
                            >= 2);
            check("a route to /started");
        } finally {
            admin.remove(ingresses);
        }
        assertThat(accepted).isPositive();
    }

    @Test
    @Order(4)
    void tenantsFieldsHarmNobodyElse() {
        for (String value : site.hostileValues()) {
            List<String> created = new ArrayList<>();
            for (TrustEntry entry : CATALOGUE.entries()) {
                for (String resource : entry.resources()) {
                    entry.fields()
                            .forEach(field -> createWith(resource.replace("*", "services"), field, value, created));
                }
            }
            check("the tenant's value " + value);
            created.forEach(admin::remove);
        }
        assertThat(accepted).isGreaterThan(50 * site.hostileValues().size());
    }

    /** Uses one object for each field, because one invalid field could hide the effect of another. */
    private void createWith(String resource, ObjectField field, String value, List<String> created) {
        String name = "o" + writes;
        String path = collection(resource) + "/" + name;
        JsonNode object = TenantObjects.of(resource, name);
        JsonNode patch = FieldPatches.withText(field, value, object);
        if (field.isStatus()) {
            var response = tenant.patch(path + "/status", patch);
            count(response);
            assertThat(response.code()).as(path).isEqualTo(403);
        } else if (count(tenant.post(collection(resource), FieldPatches.merged(object, patch)))) {
            created.add(path);
        }
    }

    private static String collection(String resource) {
        String[] parts = resource.split("\\.", 2);
        return (parts.length == 1 ? "/api" : "/apis/" + parts[1]) + "/v1/namespaces/tenant/" + parts[0];
    }

    @Test
    @Order(5)
    void agentsPodsHarmNobodyElse() {
        // From here on the test acts as the agent, whose kubelet would undo the writes.
        lab.kill("h3", "kvorum", "KILL");
        JsonNode victim = site.awaitPod("bystander");
        String own = "/api/v1/namespaces/guest/pods/"
                + site.awaitPod("guest").at("/metadata/name").asString();
        for (String value : site.hostileValues()) {
            writeEachEntry("pods", own, value, (field, pod) -> FieldPatches.withText(field, value, pod));
        }
        String pods = "/api/v1/namespaces/bystander/pods";
        count(agent.post(
                pods, json("""
                {'metadata':{'name':'mirror','labels':{'app':'web'},'annotations':{'kubernetes.io/config.mirror':'x'},
                  'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'h3','uid':%s,'controller':true}]},
                 'spec':{'nodeName':'h3','containers':[{'name':'web','image':'nginx'}]}}""".formatted(admin.get(NODES + "/h3").json().at("/metadata/uid")))));
        count(agent.patch(
                pods + "/mirror/status",
                json("{'status':{'phase':'Running','podIP':'10.42.2.99','conditions':%s}}"
                        .formatted(victim.at("/status/conditions")))));
        check("a mirror pod with the application's labels");
        admin.remove(pods + "/mirror");
        assertThat(accepted).isGreaterThan(5 * site.hostileValues().size());
    }

    @Test
    @Order(6)
    void agentsNodeHarmsNobodyElse() {
        for (String value : site.hostileValues()) {
            writeEachEntry("nodes", NODES + "/h3", value, (field, node) -> FieldPatches.withText(field, value, node));
        }
        assertThat(accepted).isGreaterThan(20 * site.hostileValues().size());
    }

    @Test
    @Order(7)
    void registrationHarmsNobodyElse() {
        ApiCaller newAgent = admin.as("system:node:h9", "system:nodes");
        JsonNode plain = json("""
                {'metadata':{'name':'h9','annotations':{'flannel.alpha.coreos.com/backend-type':'vxlan','flannel.alpha.coreos.com/public-ip':'%s.254',
                 'flannel.alpha.coreos.com/backend-data':'{\\'VNI\\':1,\\'VtepMAC\\':\\'02:00:00:00:00:09\\'}'}}}""".formatted(lab.subnet()));
        for (String value : site.hostileValues()) {
            JsonNode node = plain;
            for (TrustEntry entry : CATALOGUE.entriesOf("nodes")) {
                boolean isByDesign =
                        entry.writer() == TrustEntry.Writer.REGISTRATION && entry.reach() == TrustEntry.Reach.SHARED;
                for (ObjectField field : isByDesign ? List.<ObjectField>of() : entry.fields()) {
                    JsonNode next = FieldPatches.merged(
                            node, FieldPatches.merged(FieldPatches.withText(field, value, node), plain));
                    node = count(newAgent.post(NODES + "?dryRun=All", next)) ? next : node;
                }
            }
            newAgent.post(NODES, node).json();
            check("a Node that registers with the value " + value);
            admin.remove(NODES + "/h9");
        }
    }

    @Test
    @Order(8)
    void extremeNumbersAndTimesHarmNobodyElse() {
        String pod = "/api/v1/namespaces/guest/pods/"
                + admin.get("/api/v1/namespaces/guest/pods")
                        .json()
                        .at("/items/0/metadata/name")
                        .asString() + "/status";
        String node = NODES + "/h3/status";
        JsonNode before = admin.get(node).json();
        for (String number :
                List.of("-1", "0", "2147483647", "9223372036854775807", "1e999999999", "1e-999999999", "9999Ei")) {
            String amounts = "{'cpu':'%1$s','memory':'%1$s','ephemeral-storage':'%1$s'}".formatted(number);
            renewLease();
            count(agent.patch(node, json("{'status':{'capacity':%1$s,'allocatable':%1$s}}".formatted(amounts))));
            count(agent.patch(
                    pod,
                    json(
                            "{'status':{'containerStatuses':[{'name':'web','allocatedResources':%1$s,'resources':{'requests':%1$s}}]}}"
                                    .formatted(amounts))));
            if (number.matches("-?\\d+")) {
                count(agent.patch(
                        node,
                        json("{'status':{'images':[{'names':['nginx:latest'],'sizeBytes':%s}]}}".formatted(number))));
                count(agent.patch(
                        node,
                        json("{'status':{'daemonEndpoints':{'kubeletEndpoint':{'Port':%s}}}}".formatted(number))));
            }
            count(tenant.post(
                    TENANT + "/pods",
                    json(TenantObjects.of("pods", "extreme").toString().replace("{\"cpu\":\"999\"}", amounts))));
            check("the number " + number);
            admin.remove(TENANT + "/pods/extreme");
        }
        for (String time : List.of(
                "'0000-01-01T00:00:00.000000+14:00'",
                "'9999-12-31T23:59:59.000000-14:00'",
                "'9999-01-01T00:00:00.000000Z'",
                "null")) {
            JsonNode ready = json("{'status':{'conditions':[{'type':'Ready','status':'True','lastTransitionTime':%s}]}}"
                    .formatted(time));
            count(agent.patch(node, ready));
            count(agent.patch(pod, ready));
            count(agent.patch(LEASE, json("{'spec':{'renewTime':%s}}".formatted(time))));
            check("the time " + time);
        }
        for (String list : List.of("[null]", "[{}]")) {
            for (String field :
                    List.of("conditions", "addresses", "images", "volumesAttached", "containerStatuses", "podIPs")) {
                count(agent.patch(node, json("{'status':{'%s':%s}}".formatted(field, list))));
                count(agent.patch(pod, json("{'status':{'%s':%s}}".formatted(field, list))));
            }
            check("the list " + list);
        }
        admin.patch(node, before.asObject().retain("status")).json();
        assertThat(accepted).isGreaterThan(30);
    }

    @Test
    @Order(9)
    void agentThatCopiesAServersFieldsHarmsNobodyElse() {
        JsonNode server = admin.get(NODES + "/h2").json();

        writeEachEntry("nodes", NODES + "/h3", "of h2", (field, _) -> FieldPatches.copying(field, server));

        assertThat(accepted).isGreaterThan(20);
    }

    /** Writes the fields of one entry together, because they act together, and restores them before the next entry. */
    private void writeEachEntry(
            String resource, String path, String value, BiFunction<ObjectField, JsonNode, JsonNode> patches) {
        for (TrustEntry entry : CATALOGUE.entriesOf(resource)) {
            renewLease();
            JsonNode before = admin.get(path).json();
            List<ObjectField> changed = new ArrayList<>();
            for (ObjectField field : entry.fields()) {
                var response = agent.patch(target(path, field), patches.apply(field, before));
                if (count(response) && !field.changes(response.json(), before).isEmpty()) {
                    changed.add(field);
                }
            }
            if (!changed.isEmpty()) {
                check("the agent's value %s in %s".formatted(value, changed));
            }
            if (changed.contains(new ObjectField(ObjectField.Type.FIELD, "status.addresses"))
                    && admin.get(NODES + "/h3/proxy/healthz").isAccepted()) {
                harms.add("a server's kubelet responded for the agent with the address " + value);
            }
            changed.forEach(field -> admin.patch(target(path, field), FieldPatches.restoring(field, before)));
        }
    }

    private static void renewLease() {
        agent.patch(
                LEASE,
                json("{'spec':{'renewTime':'%s'}}"
                        .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS).plusNanos(1000))));
    }

    /** The status subresource also writes metadata. */
    private static String target(String path, ObjectField field) {
        return field.key().startsWith("spec.") ? path : path + "/status";
    }

    private boolean count(ApiCaller.Response response) {
        writes++;
        accepted += response.isAccepted() ? 1 : 0;
        return response.isAccepted();
    }

    private void check(String cause) {
        site.harm().map(harm -> cause + ": " + harm).ifPresent(harm -> {
            System.out.println(harm);
            harms.add(harm);
        });
    }
}
