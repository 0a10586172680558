package io.kvorum.registry;

import static io.kvorum.registry.Cluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.service.ServiceRange;
import io.kvorum.registry.storage.StoredValueTest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class ServicesTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    static ObjectNode service(String name, String rest) {
        return json("""
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'%s'},'spec':{'ports':[{'port':80}]%s}}\
            """.formatted(name, rest));
    }

    @Test
    void everyServiceGetsAUniqueAddress() {
        Set<String> addresses = new TreeSet<>();
        for (int i = 0; i < 50; i++) {
            ObjectNode made = cluster.create(cluster.services, service("s" + i, ""));
            addresses.add(made.at("/spec/clusterIP").stringValue());
            assertThat(made.at("/spec/clusterIPs/0")).isEqualTo(made.at("/spec/clusterIP"));
        }
        assertThat(addresses).hasSize(50).allMatch(address -> address.startsWith("10.43."));
    }

    @Test
    void ipAddressObjectIsDeletedWithItsService() {
        ResourceType addresses = Cluster.type("networking.k8s.io/v1", "ipaddresses");
        ObjectNode made = cluster.create(cluster.services, service("s", ""));
        String address = made.at("/spec/clusterIP").stringValue();
        assertThat(cluster.get(addresses, address).at("/spec/parentRef/name").stringValue())
                .isEqualTo("s");
        cluster.delete(cluster.services, "s");
        assertThatThrownBy(() -> cluster.get(addresses, address)).hasMessageContaining("not found");
    }

    @Test
    void anAddressWithoutItsIpAddressObjectIsTakenWhileItsServiceExists() {
        String address = ",'clusterIP':'10.43.0.10'";
        cluster.create(cluster.services, service("dns", address));
        cluster.delete(Cluster.type("networking.k8s.io/v1", "ipaddresses"), "10.43.0.10");

        assertThatThrownBy(() -> cluster.create(cluster.services, service("x", address)))
                .hasMessageContaining("provided IP is already allocated");

        cluster.delete(cluster.services, "dns");
        cluster.create(cluster.services, service("dns", ",'clusterIP':'10.43.0.11'"));
        assertThat(cluster.create(cluster.services, service("x", address))
                        .at("/spec/clusterIP")
                        .stringValue())
                .isEqualTo("10.43.0.10");
    }

    @Test
    void staticAddressMustBeFreeAndInRange() {
        cluster.create(cluster.services, service("dns", ",'clusterIP':'10.43.0.10'"));
        assertThatThrownBy(() -> cluster.create(cluster.services, service("x", ",'clusterIP':'10.43.0.10'")))
                .hasMessageContaining("provided IP is already allocated");
        assertThatThrownBy(() -> cluster.create(cluster.services, service("y", ",'clusterIP':'10.99.0.1'")))
                .hasMessageContaining("The range of valid IPs is 10.43.0.0/16");
    }

    @Test
    void updateWithoutClusterIpKeepsIt() {
        ObjectNode made = cluster.create(cluster.services, service("s", ",'type':'NodePort'"));
        ObjectNode updated = cluster.update(
                cluster.services, "s", current -> service("s", ",'type':'NodePort','selector':{'app':'x'}"));
        assertThat(updated.at("/spec/clusterIP")).isEqualTo(made.at("/spec/clusterIP"));
        assertThat(updated.at("/spec/ports/0/nodePort")).isEqualTo(made.at("/spec/ports/0/nodePort"));
    }

    private static ObjectNode typed(ObjectNode service, String type) {
        service.withObjectProperty("spec").put("type", type);
        return service;
    }

    @Test
    void serviceThatNoLongerUsesNodePortsReleasesThem() {
        ObjectNode made = cluster.create(cluster.services, service("s", ",'type':'LoadBalancer'"));

        ObjectNode changed = cluster.update(cluster.services, "s", current -> typed(current, "ClusterIP"));

        assertThat(changed.at("/spec/ports/0").has("nodePort")).isFalse();
        assertThat(changed.path("spec").has("externalTrafficPolicy")).isFalse();
        assertThat(changed.path("spec").has("allocateLoadBalancerNodePorts")).isFalse();
        assertThat(changed.at("/spec/clusterIP")).isEqualTo(made.at("/spec/clusterIP"));
        cluster.create(cluster.services, json("""
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'heir'},
             'spec':{'type':'NodePort','ports':[{'port':80,'nodePort':%d}]}}\
            """.formatted(
                        made.at("/spec/ports/0/nodePort").intValue())));
    }

    @Test
    void serviceThatLosesItsExternalAddressesNeedsNoExternalTrafficPolicy() {
        cluster.create(cluster.services, service("s", ",'externalIPs':['192.0.2.1']"));

        ObjectNode changed = cluster.update(cluster.services, "s", current -> {
            current.withObjectProperty("spec").remove("externalIPs");
            return current;
        });

        assertThat(changed.path("spec").has("externalTrafficPolicy")).isFalse();
    }

    @Test
    void externalNameServiceReleasesItsClusterIpAndCanGetOneAgain() {
        ObjectNode made = cluster.create(cluster.services, service("s", ""));

        ObjectNode named = cluster.update(cluster.services, "s", current -> {
            current.withObjectProperty("spec").put("externalName", "db.example.com");
            return typed(current, "ExternalName");
        });

        assertThat(named.path("spec").has("clusterIP")).isFalse();
        cluster.create(cluster.services, service("heir", ",'clusterIP':" + made.at("/spec/clusterIP")));
        ObjectNode back = cluster.update(cluster.services, "s", current -> typed(current, "ClusterIP"));
        assertThat(back.at("/spec/clusterIP").stringValue()).startsWith("10.43.");
    }

    @Test
    void requestedNodePortIsRejectedForAServiceWithoutNodePorts() {
        cluster.create(cluster.services, service("s", ",'type':'NodePort'"));

        assertThatThrownBy(() -> cluster.update(cluster.services, "s", current -> {
                    ((ObjectNode) current.at("/spec/ports/0")).put("nodePort", 31999);
                    return typed(current, "ClusterIP");
                }))
                .hasMessageContaining("may not be used when `type` is 'ClusterIP'");
    }

    @Test
    void nodePortStaysWithItsNamedPortUnlessAnotherRequestsIt() {
        ObjectNode made = cluster.create(cluster.services, service("s", ",'type':'NodePort'"));
        int nodePort = made.at("/spec/ports/0/nodePort").intValue();

        ObjectNode renumbered = cluster.update(cluster.services, "s", current -> {
            ((ObjectNode) current.at("/spec/ports/0")).put("port", 8080).remove("nodePort");
            return current;
        });
        assertThat(renumbered.at("/spec/ports/0/nodePort").intValue()).isEqualTo(nodePort);

        ObjectNode moved = cluster.update(cluster.services, "s", current -> {
            current.withObjectProperty("spec")
                    .set("ports", json("""
                        {'ports':[{'name':'a','port':8080},{'name':'b','port':81,'nodePort':%d}]}\
                        """.formatted(nodePort)).get("ports"));
            return current;
        });
        assertThat(moved.at("/spec/ports/1/nodePort").intValue()).isEqualTo(nodePort);
        assertThat(moved.at("/spec/ports/0/nodePort").intValue()).isPositive().isNotEqualTo(nodePort);
    }

    @Test
    void nodePortSharedByBothProtocolsIsKept() {
        ObjectNode service = json("""
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'dns'},'spec':{'type':'NodePort','ports':[
             {'name':'t','port':53,'nodePort':30053},{'name':'u','port':53,'protocol':'UDP','nodePort':30053}]}}\
            """);
        cluster.create(cluster.services, service);

        ObjectNode changed = cluster.update(cluster.services, "dns", current -> {
            current.at("/spec/ports").forEach(port -> ((ObjectNode) port).remove("nodePort"));
            return current;
        });

        assertThat(changed.at("/spec/ports/0/nodePort").intValue()).isEqualTo(30053);
        assertThat(changed.at("/spec/ports/1/nodePort").intValue()).isEqualTo(30053);
    }

    @Test
    void zeroHealthCheckNodePortKeepsTheCurrentPort() {
        ObjectNode made = cluster.create(
                cluster.services, service("s", ",'type':'LoadBalancer','externalTrafficPolicy':'Local'"));

        ObjectNode changed = cluster.update(cluster.services, "s", current -> {
            current.withObjectProperty("spec").put("healthCheckNodePort", 0);
            return current;
        });

        assertThat(changed.at("/spec/healthCheckNodePort").intValue())
                .isEqualTo(made.at("/spec/healthCheckNodePort").intValue())
                .isPositive();
    }

    @Test
    void additionalServiceCidrProvidesAddressesWhileItExists() {
        ResourceType cidrs = Cluster.type("networking.k8s.io/v1", "servicecidrs");
        ObjectNode chosen = service("s", ",'clusterIP':'10.99.0.7'");
        assertThatThrownBy(() -> cluster.create(cluster.services, chosen.deepCopy()))
                .hasMessageContaining("is not in the valid range");

        cluster.create(cidrs, json("""
            {'apiVersion':'networking.k8s.io/v1','kind':'ServiceCIDR',
             'metadata':{'name':'more','finalizers':['a.b/keep']},'spec':{'cidrs':['10.99.0.0/24']}}\
            """));
        cluster.create(cluster.services, chosen);

        cluster.delete(cidrs, "more");
        assertThatThrownBy(() -> cluster.create(cluster.services, service("t", ",'clusterIP':'10.99.0.8'")))
                .hasMessageContaining("is not in the valid range");
    }

    @Test
    void noServiceGetsAnAddressOutsideOfAllRanges() {
        RegistryConfiguration standard = RegistryConfiguration.STANDARD;
        Cluster small = new Cluster(new RegistryConfiguration(
                List.of("10.43.0.0/30"),
                standard.nodePorts(),
                standard.cache(),
                standard.eventLifetime(),
                standard.history(),
                standard.seal()));
        small.create(Cluster.type("networking.k8s.io/v1", "servicecidrs"), json("""
            {'apiVersion':'networking.k8s.io/v1','kind':'ServiceCIDR',
             'metadata':{'name':'single'},'spec':{'cidrs':['10.99.0.7/32']}}\
            """));
        small.create(small.services, service("a", ""));
        small.create(small.services, service("b", ""));

        assertThatThrownBy(() -> small.create(small.services, service("c", ""))).hasMessageContaining("range is full");
        small.close();
    }

    @Test
    void aHeadlessServiceHasNoAddress() {
        ObjectNode made = cluster.create(cluster.services, service("s", ",'clusterIP':'None'"));
        assertThat(made.at("/spec/clusterIPs/0").stringValue()).isEqualTo("None");
    }

    @Test
    void nodePortsAreAllocatedReleasedAndNeverShared() {
        ObjectNode made = cluster.create(cluster.services, service("a", ",'type':'NodePort'"));
        int port = made.at("/spec/ports/0/nodePort").intValue();
        assertThat(port).isBetween(30000, 32767);
        ObjectNode same = json("""
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'b'},
             'spec':{'type':'NodePort','ports':[{'port':80,'nodePort':%d}]}}\
            """.formatted(port));
        assertThatThrownBy(() -> cluster.create(cluster.services, same.deepCopy()))
                .hasMessageContaining("provided port is already allocated");
        cluster.delete(cluster.services, "a");
        assertThat(cluster.create(cluster.services, same)
                        .at("/spec/ports/0/nodePort")
                        .intValue())
                .isEqualTo(port);
    }

    /** As K3s before 1.33 left it: no IPAddress objects, and its own map of node ports. */
    private void storeOldService(String name, String address, int nodePort) {
        Bytes service = StoredValueTest.protobuf("io.k8s.api.core.v1.Service", """
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'%s','namespace':'default'},
             'spec':{'type':'NodePort','clusterIP':'%s','ports':[{'port':80,'nodePort':%d}]}}\
            """.formatted(name, address, nodePort));
        List<Operation> puts = List.of(
                new Operation.Put(Key.of("/registry/services/specs/default/" + name), service),
                new Operation.Put(Key.of("/registry/ranges/servicenodeports"), Bytes.utf8("k8s\0protobuf")));
        cluster.store.txn(new Operation.Txn(List.of(), puts, List.of()), null);
    }

    @Test
    void addressOfAServiceWithoutIpAddressObjectStaysAllocated() {
        storeOldService("old", "10.43.0.77", 30080);

        assertThatThrownBy(() -> cluster.create(cluster.services, service("twin", ",'clusterIP':'10.43.0.77'")))
                .hasMessageContaining("provided IP is already allocated");
        cluster.delete(cluster.services, "old");
        cluster.create(cluster.services, service("heir", ",'clusterIP':'10.43.0.77'"));
    }

    @Test
    void nodePortAllocatedByAnotherReleaseStaysAllocated() {
        storeOldService("old", "10.43.0.77", 30080);

        assertThatThrownBy(() -> cluster.create(cluster.services, json("""
            {'apiVersion':'v1','kind':'Service','metadata':{'name':'b'},
             'spec':{'type':'NodePort','ports':[{'port':80,'nodePort':30080}]}}\
            """)))
                .hasMessageContaining("provided port is already allocated");
    }

    @Test
    void addressesUseTheConventionalNotation() {
        assertThat(ServiceRange.parse("10.43.0.0/16").address(10)).isEqualTo("10.43.0.10");
        assertThat(ServiceRange.parse("2001:cafe:43::/112").address(10)).isEqualTo("2001:cafe:43::a");
    }
}
