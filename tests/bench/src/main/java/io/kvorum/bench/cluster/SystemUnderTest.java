package io.kvorum.bench.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A system under test: the command that starts one of its members. Immutable. */
public sealed interface SystemUnderTest {
    String TOKEN = "bench";

    String name();

    /** @param all the members of its cluster, including this one */
    List<String> command(MemberLocation seat, List<MemberLocation> all);

    /** etcd with default settings, except for a quota large enough for a whole run. */
    record Etcd(Path program) implements SystemUnderTest {
        @Override
        public String name() {
            return "etcd";
        }

        @Override
        public List<String> command(MemberLocation seat, List<MemberLocation> all) {
            List<String> command = new ArrayList<>(List.of(program.toString()));
            command.addAll(flags(seat, all));
            command.addAll(List.of("--logger", "zap", "--log-level", "error"));
            return command;
        }
    }

    /** Kvorum's store as a standalone process, with the product's JVM options. */
    record Ours(Path program) implements SystemUnderTest {
        @Override
        public String name() {
            return "kvorum";
        }

        @Override
        public List<String> command(MemberLocation seat, List<MemberLocation> all) {
            List<String> command = new ArrayList<>(List.of(program.toString()));
            command.addAll(flags(seat, all));
            return command;
        }
    }

    /**
     * Kvorum during AOT training. The first member records the cache; the others leave the CPUs to it.
     *
     * @param cache the file that the JVM writes when the member exits
     */
    record Trainees(Path program, Path cache) implements SystemUnderTest {
        /** As in dist/train: a method that C2 compiles here later skips the profiling tier. */
        private static final String LOW_THRESHOLDS = "-XX:CompileThresholdScaling=0.3";

        @Override
        public String name() {
            return "kvorum";
        }

        @Override
        public List<String> command(MemberLocation seat, List<MemberLocation> all) {
            String options = seat.equals(all.getFirst())
                    ? "-XX:AOTCacheOutput=" + cache + " -Xlog:aot=error -Xlog:cds=error " + LOW_THRESHOLDS
                    : "-XX:TieredStopAtLevel=1";
            List<String> command = new ArrayList<>(List.of("/usr/bin/env", "KVORUM_JVM_OPTIONS=" + options));
            command.addAll(new Ours(program).command(seat, all));
            return command;
        }
    }

    private static List<String> flags(MemberLocation seat, List<MemberLocation> all) {
        String cluster =
                all.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(List.of("--name", seat.name()));
        flags.addAll(List.of("--data-dir", seat.data().toString()));
        flags.addAll(List.of("--listen-client-urls", seat.clientUrl()));
        flags.addAll(List.of("--advertise-client-urls", seat.clientUrl()));
        flags.addAll(List.of("--listen-peer-urls", seat.peerUrl()));
        flags.addAll(List.of("--initial-advertise-peer-urls", seat.peerUrl()));
        flags.addAll(List.of("--initial-cluster", cluster));
        flags.addAll(List.of("--initial-cluster-state", "new"));
        flags.addAll(List.of("--initial-cluster-token", TOKEN));
        flags.addAll(List.of("--quota-backend-bytes", Long.toString(8L << 30)));
        if (seat.isSecured()) {
            String certificate = Certificates.certificate(seat).toString();
            String key = Certificates.key(seat).toString();
            String authority = Certificates.authority(seat).toString();
            flags.addAll(List.of("--cert-file", certificate, "--key-file", key, "--trusted-ca-file", authority));
            flags.add("--client-cert-auth");
            flags.addAll(List.of("--peer-cert-file", certificate, "--peer-key-file", key));
            flags.addAll(List.of("--peer-trusted-ca-file", authority));
        }
        return flags;
    }
}
