package io.kvorum.controlplane;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Informers;
import io.kvorum.model.Parts;

/** What the server that leads the store does for the whole cluster, besides controllers and scheduler. */
public interface LeaderTask {
    /**
     * Begins it with a new leadership, before the informers start.
     *
     * @param running takes in what has begun; it ends with the leadership, also where something else cannot begin
     * @param client whose writes fail once another server leads
     */
    void begin(Parts running, KubernetesClient client, Informers informers);
}
