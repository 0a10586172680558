package io.kvorum.snapshots;

import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.ServerComponent;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects snapshot requests on servers that use an external datastore.
 *
 * @param instead the advice on how to back up that datastore
 */
public record UnsupportedSnapshots(String instead) implements ServerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedSnapshots.class);

    @Override
    public String name() {
        return "snapshots";
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.refusing(
                SnapshotEndpoint.PATH,
                Access.SERVERS_AND_ADMINISTRATORS,
                "snapshots are not supported with an external datastore: " + instead));
    }

    /** Warns users who expect scheduled snapshots. */
    @Override
    public void start() {
        LOG.atInfo().addKeyValue("instead", instead).log("snapshots are not supported with an external datastore");
    }

    @Override
    public void close() {}
}
