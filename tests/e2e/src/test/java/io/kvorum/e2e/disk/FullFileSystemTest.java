package io.kvorum.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.LoopDisk;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a server on a full disk and under a German locale serves reads, restarts, resumes writing and loses nothing. */
class FullFileSystemTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String DATA = "/var/lib/rancher/k3s";
    private static final String RESERVE = DATA + "/server/db/reserve";
    private static final String SERVICE = "kvorum";
    private static final String LAUNCHER = Distribution.program("kvorum").toString();
    private static final List<String> GERMAN = List.of(
            "env",
            "-u",
            "LANGUAGE",
            "LOCPATH=/run",
            "LC_ALL=de_DE.UTF-8",
            "JAVA_HOME=" + System.getProperty("java.home"));
    private static final Pattern CLEAR_ERROR = Pattern.compile("free (some )?space");
    private static final String VALUE = "x".repeat(100_000);

    @RegisterExtension
    private final Lab lab = new Lab("disk", "10.156.0", 1);

    private final List<String> server = new ArrayList<>(GERMAN);
    private final List<String> acknowledged = new ArrayList<>();
    private int writes;
    private String lastError = "";

    @BeforeEach
    void installGermanLocale() {
        lab.exec("h1", LIMIT, "localedef", "-i", "de_DE", "-f", "UTF-8", "/run/de_DE.UTF-8")
                .expectSuccess();
        List<String> write = new ArrayList<>(GERMAN);
        write.addAll(List.of("dd", "if=/dev/zero", "of=/dev/full", "count=1"));
        assertThat(lab.exec("h1", LIMIT, write).expectFailure())
                .as("the C library's message; its translation is in the package libc-l10n")
                .contains("kein Speicherplatz");
    }

    @Test
    void etcdOnExt4ResumesWithinTheRootReserve() throws IOException {
        LoopDisk disk = surviveFullDatabaseDisk("ext4", "--cluster-init");

        assertThat(disk.blocksForOrdinaryUsers()).isZero();
        assertThat(lab.log("h1", SERVICE)).contains("kein Speicherplatz");
    }

    @Test
    @Tag("disks")
    void sqliteOnExt4ResumesWithinTheRootReserve() throws IOException {
        assertThat(surviveFullDatabaseDisk("ext4").blocksForOrdinaryUsers()).isZero();
    }

    @Test
    @Tag("disks")
    void etcdOnXfs() throws IOException {
        surviveFullDatabaseDisk("xfs", "--cluster-init");
    }

    @Test
    @Tag("disks")
    void sqliteOnXfs() throws IOException {
        surviveFullDatabaseDisk("xfs");
    }

    @Test
    @Tag("disks")
    void etcdOnBtrfs() throws IOException {
        surviveFullDatabaseDisk("btrfs", "--cluster-init");
    }

    @Test
    @Tag("disks")
    void sqliteOnBtrfs() throws IOException {
        surviveFullDatabaseDisk("btrfs");
    }

    @Test
    @Tag("disks")
    void diskFillsAfterACleanStopOfSqlite() throws IOException {
        LoopDisk disk = startOn("xfs");
        stop("TERM");

        restartWhileFull(disk);
        resume(disk);
    }

    @Test
    @Tag("disks")
    void wholeDataDirectoryWithAnAgent() {
        LoopDisk disk = LoopDisk.mount(lab, "ext4", 1500, DATA);
        Distribution.provideImages(lab, "h1");
        server.addAll(
                List.of(LAUNCHER, "server", "--disable=traefik", "--kubelet-arg=eviction-hard=memory.available<1Mi"));
        start();
        await(
                "a pod",
                () -> kubectl("run", "web", "--image=busybox:1", "--", "sleep", "3141")
                                .exitCode()
                        == 0);
        await(
                "a running pod",
                () -> kubectl("exec", "web", "--", "touch", "/dev/shm/mark").exitCode() == 0);

        fillUntilWritesFail(disk);
        stop("KILL");
        restartWhileFull(disk);
        resume(disk);

        await(
                "exec in the same pod",
                () -> kubectl("exec", "web", "--", "ls", "/dev/shm/mark").exitCode() == 0);
        assertThat(kubectl("get", "pod", "web", "-o=jsonpath={..restartCount}").expectSuccess())
                .isEqualTo("0");
    }

    private LoopDisk surviveFullDatabaseDisk(String type, String... flags) throws IOException {
        LoopDisk disk = startOn(type, flags);
        deleteOnTheReserve(disk);
        fillUntilWritesFail(disk);
        awaitUnavailability();
        stop("TERM");
        restartWhileFull(disk);
        assertThat(lab.exec("h1", LIMIT, "sh", "-c", "cat /proc/$(cat /run/lab/kvorum.pid)/maps")
                        .expectSuccess()
                        .lines())
                .filteredOn(mapping -> mapping.contains(disk.directory()))
                .isNotEmpty()
                .noneMatch(mapping -> mapping.contains(" rw-s "));
        resume(disk);
        return disk;
    }

    private void deleteOnTheReserve(LoopDisk disk) {
        for (int i = 0; i < 3; i++) {
            kubectl("create", "configmap", "old-" + i, "--from-literal=value=" + VALUE)
                    .expectSuccess();
        }
        await("the reserve", () -> lab.exec("h1", LIMIT, "test", "-s", RESERVE).exitCode() == 0);
        disk.fill();

        await("a rejected write", () -> !write() && lastError.contains("only deletions"));
        await(
                "the deletions",
                () -> kubectl("delete", "configmap", "--ignore-not-found", "old-0", "old-1", "old-2")
                                .exitCode()
                        == 0);

        Shell.Outcome status = lab.exec("h1", LIMIT, Distribution.command("k3s", "status"));
        assertThat(status.out()).contains("unavailable", "only deletions");
    }

    /** Keeps the launcher from resetting the locale, so that the JVM gets translated errors. */
    private LoopDisk startOn(String type, String... flags) throws IOException {
        LoopDisk disk = LoopDisk.mount(lab, type, 600, DATA + "/server/db");
        String script = Files.readString(Distribution.program("kvorum")).replace("export LC_ALL=C.UTF-8\n", "");
        server.addAll(List.of("sh", "-c", script, LAUNCHER, "server", "--disable-agent", "--disable=traefik"));
        server.addAll(List.of(flags));
        start();
        return disk;
    }

    private void start() {
        lab.spawn("h1", SERVICE, server);
        await("a ready server", () -> lab.log("h1", SERVICE).contains("the server is ready"));
        await("the first write", this::write);
    }

    private void stop(String signal) {
        lab.kill("h1", SERVICE, signal);
        Await.until("the server's exit", LIMIT, () -> !lab.isRunning("h1", SERVICE), this::evidence);
        assertThat(lab.log("h1", SERVICE)).doesNotContain("SIGBUS");
    }

    private void fillWithoutReserve(LoopDisk disk) {
        lab.exec("h1", LIMIT, "rm", "-f", RESERVE).expectSuccess();
        disk.fill();
    }

    private void fillUntilWritesFail(LoopDisk disk) {
        await("an error that names the remedy", () -> {
            fillWithoutReserve(disk);
            for (int i = 0; i < 20; i++) { // the datastore first uses the free space within its files
                if (!write()) {
                    return CLEAR_ERROR.matcher(lastError).find();
                }
            }
            return false;
        });
        awaitAcknowledgedWrites();
    }

    private void awaitUnavailability() {
        await(
                "a server that is not ready",
                () -> !write() && kubectl("get", "--raw=/readyz").exitCode() != 0);
        await(
                "the status",
                () -> !write()
                        && lab.exec("h1", LIMIT, Distribution.command("k3s", "status"))
                                .out()
                                .contains("unavailable"));
    }

    private void restartWhileFull(LoopDisk disk) {
        fillWithoutReserve(disk);
        int logged = lab.log("h1", SERVICE).length();
        lab.spawn("h1", SERVICE, server);
        await("the restart", () -> {
            String log = lab.log("h1", SERVICE).substring(logged);
            assertThat(log).doesNotContain("kvorum server: ", "SIGBUS");
            return log.contains("the API server is listening");
        });
        fillUntilWritesFail(disk);
    }

    private void resume(LoopDisk disk) {
        disk.freeALittle();
        await("a write after space was freed", this::write);
        await("readiness", () -> kubectl("get", "--raw=/readyz").exitCode() == 0);
        awaitAcknowledgedWrites();
    }

    private boolean write() {
        String name = "write-" + writes++;
        boolean isAcknowledged = kubectl("create", "configmap", name, "--from-literal=value=" + VALUE)
                        .exitCode()
                == 0;
        if (isAcknowledged) {
            acknowledged.add(name + " " + VALUE);
        }
        return isAcknowledged;
    }

    private void awaitAcknowledgedWrites() {
        String format = "-o=jsonpath={range .items[*]}{.metadata.name} {.data.value}{'\\n'}{end}";
        await(
                "a read of all acknowledged writes",
                () -> kubectl("get", "configmaps", format)
                        .out()
                        .lines()
                        .toList()
                        .containsAll(acknowledged));
    }

    private Shell.Outcome kubectl(String... arguments) {
        Shell.Outcome outcome = lab.exec("h1", LIMIT, Distribution.command("kubectl", arguments));
        lastError = outcome.err();
        return outcome;
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, condition, this::evidence);
    }

    private String evidence() {
        String log = lab.log("h1", SERVICE);
        return lastError + log.substring(Math.max(0, log.length() - 4000));
    }
}
