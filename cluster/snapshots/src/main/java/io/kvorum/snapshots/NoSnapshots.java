package io.kvorum.snapshots;

import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.ServerPart;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers for snapshots where servers share a datastore that is not theirs.
 *
 * @param instead how the data is saved there
 */
public record NoSnapshots(String instead) implements ServerPart {
    private static final Logger LOG = LoggerFactory.getLogger(NoSnapshots.class);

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

    /** Whoever relies on the schedule that other servers have is told in time. */
    @Override
    public void start() {
        LOG.atInfo().addKeyValue("instead", instead).log("snapshots are not supported with an external datastore");
    }

    @Override
    public void close() {}
}
