package io.kvorum.controlplane;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.ShutdownStack;

/** Cluster-wide work that the leader does in addition to the controllers and the scheduler. */
public interface LeaderTask {
    /**
     * Starts the task for a new leadership term, before the informers start.
     *
     * @param running collects the started components; closed when the term ends or another task fails to start
     * @param client its writes fail once another server is the leader
     */
    void begin(ShutdownStack running, KubernetesClient client, Informers informers);
}
