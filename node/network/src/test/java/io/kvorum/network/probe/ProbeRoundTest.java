package io.kvorum.network.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeRoundTest implements Requests {
    private final List<String> sent = new ArrayList<>();
    private int nodeCount = 2;
    private Predicate<String> fails = _ -> false;
    private boolean isProcessStopped;
    private final ProbeRound round = new ProbeRound(
            new ProbeConfig(
                    "self",
                    "v",
                    "10.43.0.1",
                    true,
                    List.of(new InetSocketAddress("10.0.0.100", 6443)),
                    new ProbeConfig.Directories(Path.of(""), Path.of(""), Path.of(""))),
            () -> Optional.of("10.43.0.10"),
            new PeerRotation(
                    () -> IntStream.rangeClosed(1, nodeCount)
                            .mapToObj(String::valueOf)
                            .toList(),
                    ProbeRoundTest::peer,
                    new Random(1)));

    @ParameterizedTest
    @CsvSource({
        ".*, POD_SERVICES_UNREACHABLE",
        ".*:53 .*, POD_DNS_UNREACHABLE",
        ".*:443 .*, POD_API_UNREACHABLE",
        "10.42.*, POD_NODES_UNREACHABLE",
        ".* 1422, POD_MTU_EXCEEDED",
        ".*:6443 .*, VIRTUAL_IP_UNREACHABLE"
    })
    void firstHopThatFailsIsNamed(String failing, ProblemKind kind) {
        fails = request -> request.matches(failing);

        assertThat(run()).map(NodeProblem::kind).contains(kind);
    }

    @Test
    void roundSendsFiveRequestsAtAnySizeAndACycleReachesEveryNode() {
        nodeCount = 200;
        for (int i = 0; i < nodeCount; i++) {
            assertThat(run()).isEmpty();
        }

        assertThat(sent).hasSize(5 * nodeCount);
        assertThat(sent.stream().distinct()).hasSize(4 + nodeCount);
    }

    @Test
    void nodeThatFailsIsTestedUntilItRespondsAndIsTheOnlyOneNamed() {
        nodeCount = 5;
        fails = request -> request.startsWith("10.42.3.");
        IntStream.range(0, nodeCount).forEach(_ -> run());

        assertThat(List.of(run(), run()))
                .allSatisfy(result -> assertThat(result.orElseThrow().peers()).containsExactly("3"));
    }

    @Test
    void nodeWhoseProcessIsStoppedIsNoFailure() {
        fails = request -> request.startsWith("10.42.");
        isProcessStopped = true;

        assertThat(run()).isEmpty();
    }

    @Test
    void failureIsReportedAfterThreeRoundsAndTwentySeconds() {
        var streak = new FailureStreak();
        Optional<NodeProblem> failure = Optional.of(new NodeProblem(ProblemKind.POD_DNS_UNREACHABLE, ""));
        long minute = Duration.ofMinutes(1).toNanos();

        streak.record(failure, 0, minute);
        streak.record(failure, minute, minute);
        assertThat(streak.problems()).isEmpty();
        streak.record(failure, minute, minute);
        assertThat(streak.problems()).hasSize(1);
        streak.record(Optional.empty(), minute, minute);
        IntStream.range(0, 10).forEach(_ -> streak.record(failure, minute, minute));
        assertThat(streak.problems()).isEmpty();
    }

    @Test
    void addressOfAPodIsNotTaken(@TempDir Path directory) throws IOException {
        var addresses = new ProbeAddress(directory);
        Files.writeString(directory.resolve("10.42.0.253"), "sandbox\r\neth0");

        assertThat(ProbeAddress.candidates(IpNetwork.parse("10.42.0.0/24"), "10.42.0.254"::equals))
                .startsWith("10.42.0.253")
                .endsWith("10.42.0.2");
        assertThat(addresses.reserve("10.42.0.253")).isFalse();
        assertThat(List.of(addresses.reserve("10.42.0.252"), addresses.reserve("10.42.0.252")))
                .containsOnly(true);
    }

    @Test
    void fullPodCidrIsAdvice(@TempDir Path directory) {
        assertThatThrownBy(() -> new ProbeAddress(directory).reserveAny(IpNetwork.parse("10.42.0.0/29"), _ -> true))
                .isInstanceOfSatisfying(
                        ProbeAddress.NoneFree.class,
                        full -> assertThat(full.problem().severity()).isEqualTo(Severity.ADVICE));
    }

    @Test
    void reservationAfterACrashDuringAnEarlierOneLeavesOnlyItsOwnFile(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve(".kvorum-probe"));

        assertThat(new ProbeAddress(directory).reserveAny(IpNetwork.parse("10.42.0.0/24"), _ -> false))
                .isEqualTo("10.42.0.254");
        assertThat(directory.toFile().list()).containsExactly("10.42.0.254");
    }

    private Optional<NodeProblem> run() {
        return round.run(this, 1450);
    }

    private static Optional<ProbePeer> peer(String name) {
        return Optional.of(name)
                .filter(number -> !number.isEmpty())
                .map(number -> new ProbePeer(
                        number,
                        new InetSocketAddress("10.42." + number + ".254", 7),
                        new InetSocketAddress("10.0.0." + number, 10250)));
    }

    @Override
    public Optional<String> echo(InetSocketAddress address, int payloadBytes) {
        sent.add("%s:%d %d".formatted(address.getHostString(), address.getPort(), payloadBytes));
        return Optional.of("no response").filter(_ -> fails.test(sent.getLast()));
    }

    @Override
    public Optional<String> resolve(InetSocketAddress server, byte[] query) {
        return echo(server, query.length);
    }

    @Override
    public Optional<String> connect(InetSocketAddress address) {
        return echo(address, 0);
    }

    @Override
    public boolean isRefusedForHost(InetSocketAddress address) {
        return isProcessStopped;
    }
}
