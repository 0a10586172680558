package io.kvorum.testcluster.node;

import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.KeyedController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives each LoadBalancer Service without a class an address. It keeps an address that the test or its operator has set. */
public final class SimulatedLoadBalancers extends KeyedController {
    /** Reserved for network tests by RFC 2544. The other two bytes come from the cluster IP, so each Service has its own address. */
    private static final String NETWORK = "198.18.";

    private final ObjectApi api;
    private final Informer<Service> services;

    public SimulatedLoadBalancers(ObjectApi api, Informers informers) {
        super("simulated-load-balancers", 1);
        this.api = api;
        this.services = informers.of(Service.class);
        follow(services);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        services.find(key)
                .map(Json::of)
                .filter(SimulatedLoadBalancers::needsAddress)
                .ifPresent(service -> {
                    ObjectNode patch = Tree.object();
                    patch.putObject("metadata")
                            .put("resourceVersion", Tree.text(service, "metadata", "resourceVersion"));
                    patch.putObject("status")
                            .putObject("loadBalancer")
                            .putArray("ingress")
                            .addObject()
                            .put("ip", address(service));
                    api.mergePatchStatus(Service.class, key, patch.toString());
                });
        return Result.done();
    }

    private static boolean needsAddress(JsonNode service) {
        return Tree.text(service, "spec", "type").equals("LoadBalancer")
                && !Tree.has(service, "spec", "loadBalancerClass")
                && Tree.objects(service, "status", "loadBalancer", "ingress").isEmpty();
    }

    private static String address(JsonNode service) {
        String requested = Tree.text(service, "spec", "loadBalancerIP");
        return requested.isEmpty()
                ? Tree.text(service, "spec", "clusterIP").replaceFirst("^\\d+\\.\\d+\\.", NETWORK)
                : requested;
    }
}
