package io.kvorum.etcdctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the same sessions with upstream etcdctl and with ours, each against separate real etcd servers. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class GoldenSessionTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void needsRealEtcd() {
        assumeTrue(RealEtcd.installed(), "no real etcd and etcdctl in /usr/bin to compare with");
    }

    @Test
    void keysAndTransactionsMatchUpstream() throws Exception {
        compare("keys", 1, false);
    }

    @Test
    void leasesWatchesAndLocksMatchUpstream() throws Exception {
        compare("leases", 1, false);
    }

    @Test
    void usersAndRolesMatchUpstream() throws Exception {
        compare("users", 1, false);
    }

    @Test
    void maintenanceMatchesUpstream() throws Exception {
        compare("maintenance", 1, false);
    }

    @Test
    void threeMembersMatchUpstream() throws Exception {
        try (RealEtcd both = new RealEtcd(directory.resolve("both"), 3, false)) {
            // one cluster for both: the order of members depends on their ids
            SessionRunner real = new SessionRunner(both, true, always(both, false));
            SessionRunner ours = new SessionRunner(both, false, always(both, false));
            assertThat(differences("members", real, ours)).isEmpty();
        }
    }

    @Test
    void mutualTlsMatchesUpstream() throws Exception {
        compare("tls", 1, true);
    }

    private void compare(String session, int members, boolean tls) throws Exception {
        try (RealEtcd first = new RealEtcd(directory.resolve("real"), members, tls);
                RealEtcd second = new RealEtcd(directory.resolve("ours"), members, tls)) {
            SessionRunner real = new SessionRunner(first, true, always(first, tls));
            SessionRunner ours = new SessionRunner(second, false, always(second, tls));
            loadStreams(always(second, tls));
            assertThat(differences(session, real, ours)).isEmpty();
        }
    }

    /** On a busy host, loading the classes for the first stream takes longer than a session lets a streaming command run. */
    private static void loadStreams(List<String> always) {
        List<String> command = new ArrayList<>(always);
        command.addAll(List.of("--command-timeout=60s", "lease", "keep-alive", "--once", "1"));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        int _ = Etcdctl.run(command.toArray(String[]::new), Map.of(), InputStream.nullInputStream(), nowhere, nowhere);
    }

    private static List<String> differences(String session, SessionRunner real, SessionRunner ours) throws Exception {
        List<String> differences = new ArrayList<>();
        for (String step : steps(session)) {
            String expected = real.play(step);
            String found = ours.play(step);
            if (!expected.equals(found)) {
                differences.add("$ etcdctl " + step + "\n--- real\n" + expected + "\n--- ours\n" + found + "\n");
            }
        }
        return differences;
    }

    private static List<String> always(RealEtcd etcd, boolean tls) {
        List<String> always = new ArrayList<>(List.of("--endpoints=" + etcd.endpoints()));
        if (tls) {
            always.add("--cacert=" + etcd.directory().resolve("ca.crt"));
            always.add("--cert=" + etcd.directory().resolve("client.crt"));
            always.add("--key=" + etcd.directory().resolve("client.key"));
        }
        return always;
    }

    /** One step a line; "\n" in it is a new line of its standard input. */
    private static List<String> steps(String session) throws Exception {
        try (var in = GoldenSessionTest.class.getResourceAsStream("/sessions/" + session + ".txt")) {
            assertThat(in).isNotNull();
            String text = new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.replace("\\n", "\n"))
                    .toList();
        }
    }
}
