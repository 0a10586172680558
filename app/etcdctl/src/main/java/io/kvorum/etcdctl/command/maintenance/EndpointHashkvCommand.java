package io.kvorum.etcdctl.command.maintenance;

import io.etcd.jetcd.api.HashKVRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.print.EndpointHash;
import io.kvorum.etcdctl.print.Printer;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import io.kvorum.etcdctl.wire.EtcdConnection;
import io.kvorum.etcdctl.wire.Failures;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code endpoint hashkv}: prints the hash of each endpoint's history. */
@Command(
        name = "hashkv",
        customSynopsis = "endpoint hashkv",
        description = "Prints the KV history hash for each endpoint in --endpoints")
public final class EndpointHashkvCommand extends Subcommand {
    @Option(
            names = "--cluster",
            arity = "0..1",
            fallbackValue = "true",
            description = "use all endpoints from the cluster member list")
    private boolean cluster;

    @Option(names = "--rev", description = "maximum revision to hash (default: latest revision)")
    private long revision;

    public EndpointHashkvCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        Printer printer = session.printer();
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        List<EndpointHash> found = new ArrayList<>();
        String last = "";
        for (String endpoint : EndpointSet.of(this, cluster)) {
            try (EtcdConnection wire = session.connect(List.of(endpoint))) {
                found.add(new EndpointHash(
                        endpoint, wire.read(channel -> maintenance(channel).hashKV(request))));
            } catch (StatusRuntimeException e) {
                last = Failures.text(e);
                session.err().println("Failed to get the hash of endpoint %s (%s)".formatted(endpoint, last));
            }
        }
        printer.hashes(found);
        if (!last.isEmpty()) {
            throw Failure.error(last);
        }
    }
}
