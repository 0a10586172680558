package io.kvorum.member;

import io.kvorum.jraft.wire.PeerIdentity;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafFiles;
import io.kvorum.pki.LeafProfile;
import io.kvorum.raft.MemberId;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code certs}: generates a CA and certificates in a directory: {@code ca.crt}, {@code NAME.crt}/{@code .key} for both listeners of
 * each member, and {@code client.crt}/{@code .key}. Run it again to add members.
 */
@Command(name = "certs", description = "Generates certificates for the members of --initial-cluster, and for a client.")
final class CertificatesCommand implements Callable<Integer> {
    @Option(names = "--dir", required = true, description = "Output directory.")
    private Path directory = Path.of("");

    @Option(names = "--initial-cluster", split = ",", required = true, description = "NAME=PEER-URL of each member.")
    private List<String> initialCluster = List.of();

    @Option(names = "--initial-cluster-token", defaultValue = "etcd-cluster")
    private String token = "";

    @Option(
            names = "--member-id",
            description = "For a single added member: the ID that `member add` returned, in hex.")
    private @Nullable String memberId;

    @Override
    public Integer call() {
        CertificateAuthority authority =
                CertificateAuthority.openOrCreate(directory, "ca", "member-ca", InstantSource.system());
        Instant now = InstantSource.system().instant();
        InitialCluster cluster = InitialCluster.parse(initialCluster, token);
        for (InitialCluster.Seat seat : cluster.seats()) {
            MemberId id = memberId == null ? cluster.idOf(seat) : new MemberId(Long.parseUnsignedLong(memberId, 16));
            List<String> names =
                    List.of("localhost", "127.0.0.1", seat.address().getHostString(), PeerIdentity.uriOf(id));
            new LeafFiles(directory, seat.name()).ensure(authority, LeafProfile.peer(seat.name(), names), now);
        }
        new LeafFiles(directory, "client").ensure(authority, LeafProfile.client("root"), now);
        return 0;
    }
}
