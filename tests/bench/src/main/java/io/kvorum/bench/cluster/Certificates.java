package io.kvorum.bench.cluster;

import io.grpc.netty.GrpcSslContexts;
import io.kvorum.pki.Pem;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/** The CA of a run, one certificate per member for clients and peers, and one for the load generator. Not thread-safe. */
public final class Certificates {
    private static final long MAX_SECONDS = 60;

    private final Path directory;
    private final Path maker;

    /** @param maker Kvorum's member program, which generates certificates that etcd also accepts */
    public Certificates(Path directory, Path maker) {
        this.directory = directory;
        this.maker = maker;
    }

    static Path certificate(MemberLocation seat) {
        return seat.certificates().resolve(seat.name() + ".crt");
    }

    static Path key(MemberLocation seat) {
        return seat.certificates().resolve(seat.name() + ".key");
    }

    static Path authority(MemberLocation seat) {
        return seat.certificates().resolve("ca.crt");
    }

    public void equip(List<MemberLocation> seats) {
        String cluster =
                seats.stream().map(seat -> seat.name() + "=" + seat.peerUrl()).collect(Collectors.joining(","));
        List<String> command = List.of(
                maker.toString(),
                "certs",
                "--dir",
                directory.toString(),
                "--initial-cluster",
                cluster,
                "--initial-cluster-token",
                SystemUnderTest.TOKEN);
        try {
            Process process = new ProcessBuilder(command).inheritIO().start();
            if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IllegalStateException(String.join(" ", command) + " created no certificates");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + maker, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    public SslContext client() {
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(Pem.certificates(directory.resolve("ca.crt")).getFirst())
                    .keyManager(
                            Pem.keyPair(directory.resolve("client.key")).getPrivate(),
                            Pem.certificates(directory.resolve("client.crt")).toArray(X509Certificate[]::new))
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot create a TLS context from the load generator's certificate", e);
        }
    }
}
