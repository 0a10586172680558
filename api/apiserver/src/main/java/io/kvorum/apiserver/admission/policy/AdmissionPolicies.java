package io.kvorum.apiserver.admission.policy;

import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.ServedKinds;
import java.util.List;

/** Adds the cluster's admission policies to the admission chain. Start and close it once. */
public final class AdmissionPolicies implements AutoCloseable {
    private final ClusterObjects objects;
    private final PolicyWatcher mutating =
            new PolicyWatcher(KnownResources.MUTATING_POLICIES, KnownResources.MUTATING_POLICY_BINDINGS);
    private final PolicyWatcher validating =
            new PolicyWatcher(KnownResources.VALIDATING_POLICIES, KnownResources.VALIDATING_POLICY_BINDINGS);
    private final List<AdmissionPlugin> plugins;

    public AdmissionPolicies(
            ClusterObjects objects, ServedKinds kinds, Authorizer authorizer, DynamicAdmissionMetrics metrics) {
        this.objects = objects;
        this.plugins = List.of(
                new MutatingPolicies(
                        new MatchingPolicies("MutatingAdmissionPolicy", mutating, kinds, objects, authorizer), kinds),
                new ValidatingPolicies(
                        new MatchingPolicies("ValidatingAdmissionPolicy", validating, kinds, objects, authorizer),
                        metrics));
    }

    /** Returns the plugins for the end of the chain, before the webhooks. */
    public List<AdmissionPlugin> plugins() {
        return plugins;
    }

    public void start() {
        mutating.start(objects);
        validating.start(objects);
    }

    /** Returns true once the initial policies are loaded. */
    public boolean isReady() {
        return mutating.firstRead().isDone() && validating.firstRead().isDone();
    }

    @Override
    public void close() {
        mutating.close();
        validating.close();
    }
}
