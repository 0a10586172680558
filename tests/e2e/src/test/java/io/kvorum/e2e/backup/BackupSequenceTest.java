package io.kvorum.e2e.backup;

import static io.kvorum.e2e.backup.SequenceSite.USB;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a seeded history of an operator's actions and mistakes against a model. After each mistake, at most one documented command must
 * bring back the data that was acknowledged before it. Where a disk or the application destroys data, that is the data of the last backup.
 */
@Tag("backup")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class BackupSequenceTest {
    private static final long SEED = Long.getLong("test.seed", new Random().nextInt(Integer.MAX_VALUE));
    /** Replaces the random sequence, for example {@code BACK_UP,DRILL}. */
    private static final String ACTIONS = System.getProperty("site.actions", "");

    private static final List<Application> APPLICATIONS = List.of(Application.values());
    private static final String MANIFEST = BackupSite.DATA + "/server/manifests/stock.yaml";
    private static final String KEY = "kubectl get secret db -o jsonpath={.data.key}";

    enum Action {
        BACK_UP,
        DELETE_CLAIM,
        EMPTY,
        RESTORE_WRONG_BACKUP,
        TRUNCATE_MANIFEST,
        BREAK_HELM,
        CHANGE_RETENTION,
        ROTATE_TOKEN,
        LOSE_AGENT,
        SWAP_DISK,
        SECOND_CLUSTER,
        DRILL,
        LOSE_SITE
    }

    private record Saved(String name, String server, int disk, Map<Application, String> contents) {}

    @RegisterExtension
    private final Lab lab = new Lab("bkseq", "10.94.75", 2);

    private final Random random = new Random(SEED);
    private final Map<Application, String> contents = new EnumMap<>(Application.class);
    /** The contents since the last backup that the test has saved. Kvorum may have saved any of them by itself. */
    private final Map<Application, Set<String>> recent = new HashMap<>();

    private final List<Saved> backups = new ArrayList<>();

    private SequenceSite hosts;
    private BackupSite site;
    private String agent = "";
    private String key;
    private int step;

    @BeforeEach
    void createHosts(@TempDir Path images) {
        hosts = new SequenceSite(lab, images);
        site = hosts.site;
    }

    @Test
    void withNoFlags() {
        hosts.startServer();
        agent = hosts.other;
        hosts.joinAgent();
        run(EnumSet.range(Action.BACK_UP, Action.LOSE_AGENT));
    }

    @Test
    void withTwoDisks() {
        hosts.connectDisk("h1");
        site.configure(
                "h1", "token: %s\nbackup-target: [%s]\nbackup-disable-schedule: true".formatted(hosts.token, USB));
        hosts.startServer();
        run(EnumSet.complementOf(EnumSet.of(Action.LOSE_AGENT, Action.TRUNCATE_MANIFEST, Action.BREAK_HELM)));
    }

    /** Each round has all actions in a random order, and the applications write before each. */
    private void run(Set<Action> possible) {
        List<Action> actions = new ArrayList<>();
        for (int round = 0; round < Integer.getInteger("site.rounds", 3); round++) {
            List<Action> all = new ArrayList<>(possible);
            Collections.shuffle(all, random);
            actions.addAll(all);
        }
        if (!ACTIONS.isEmpty()) {
            actions = Stream.of(ACTIONS.split(","))
                    .map(Action::valueOf)
                    .filter(possible::contains)
                    .toList();
        }
        System.out.printf("./dev test backup --only sequence --seed %d: %s%n", SEED, actions);
        site.cluster.apply(site.server, Application.TILL.manifest("first", agent));
        copyManifest(Application.STOCK.manifest("first", ""));
        site.run(Application.helmScript("1Gi"));
        key = site.await(site.server, KEY);
        for (Action action : actions) {
            step++;
            write();
            Application application = APPLICATIONS.get(random.nextInt(APPLICATIONS.size()));
            System.out.printf("%s step %d: %s, %s%n", Instant.now(), step, action, application);
            perform(action, application);
            awaitContents(contents);
            assertThat(site.run(KEY)).as("the key that the chart generated").isEqualTo(key);
        }
    }

    private void perform(Action action, Application application) {
        switch (action) {
            case BACK_UP -> backUp();
            case DELETE_CLAIM -> deleteClaim(application);
            case EMPTY -> empty(application);
            case RESTORE_WRONG_BACKUP -> restoreWrongBackup(application);
            case TRUNCATE_MANIFEST -> truncateManifest();
            case BREAK_HELM -> breakHelm();
            case CHANGE_RETENTION -> changeRetention(application);
            case ROTATE_TOKEN -> {
                lastBackup();
                hosts.token = "token-" + step;
                site.run("k3s token rotate --new-token " + hosts.token);
                site.await(site.server, "k3s backup verify");
            }
            case LOSE_AGENT -> loseAgent();
            case SWAP_DISK -> {
                hosts.disk = 1 - hosts.disk;
                hosts.connectDisk(site.server);
                backUp();
            }
            case SECOND_CLUSTER -> {
                Saved saved = lastBackup();
                hosts.runSecondCluster();
                assertRestorable(saved, application);
            }
            case DRILL -> drill();
            case LOSE_SITE -> loseSite();
        }
    }

    private void write() {
        for (Application application : APPLICATIONS) {
            String content = "%s-%d-%d".formatted(application.label(), step, backups.size());
            site.await(
                    site.server,
                    application.exec("echo %s >/data/sales; head -c 200000 /dev/urandom >/data/receipts; sync /data/*"
                            .formatted(content)));
            contents.put(application, content);
            recent.computeIfAbsent(application, _ -> new HashSet<>()).add(content);
        }
    }

    private Saved backUp() {
        String name = site.json("k3s backup save --name step-%d-%d".formatted(step, backups.size()))
                .at("/backups/0/name")
                .asString();
        backups.add(new Saved(name, site.server, hosts.disk, Map.copyOf(contents)));
        contents.forEach((application, content) -> recent.put(application, new HashSet<>(Set.of(content))));
        return backups.getLast();
    }

    /** Returns a backup that is older than the current contents. */
    private Saved lastBackup() {
        if (backups.isEmpty()) {
            backUp();
            write();
        }
        return backups.getLast();
    }

    /** The workload may already have a new, empty volume when the operator notices. */
    private void deleteClaim(Application application) {
        site.run("kubectl delete pvc %1$s --wait=false; kubectl delete pods -l app=%2$s"
                .formatted(application.claim, application.label()));
        if (application == Application.TILL && random.nextBoolean()) {
            site.run("kubectl wait --for=delete pvc/till");
            site.cluster.apply(site.server, application.manifest("again", agent));
            site.awaitOutput(read(application), "[]");
        } else if (application == Application.DB) {
            site.awaitOutput(read(application), "[]");
        } else {
            site.run("kubectl wait --for=delete pvc/" + application.claim);
        }
        site.run(restore(application, ""));
    }

    /** If a backup has saved the empty volume, the command must refuse to guess, and name the backup with the data. */
    private void empty(Application application) {
        Saved saved = lastBackup();
        site.run(application.exec("rm /data/*"));
        boolean isSavedEmpty = random.nextBoolean();
        if (isSavedEmpty) {
            site.run("k3s backup save --name empty-" + step);
        }
        Shell.Outcome outcome = site.attempt(site.server, restore(application, ""));
        assertThat(outcome.exitCode() != 0 || !isSavedEmpty)
                .as("the refusal to restore an empty volume")
                .isTrue();
        if (outcome.exitCode() != 0) {
            assertThat(outcome.err()).contains("name the backup");
            site.run(restore(application, saved.name()));
        }
        acceptRecentContent(application);
        backUp();
    }

    private void restoreWrongBackup(Application application) {
        Saved saved = lastBackup();
        Set<String> earlier = keptIds(application);
        site.run(restore(application, saved.name()));
        site.awaitOutput(read(application), "[" + saved.contents().get(application) + "]");
        Set<String> kept = keptIds(application);
        kept.removeAll(earlier);
        assertThat(kept).as("the data that the restore replaced").hasSize(1);
        site.run(restore(application, kept.iterator().next()));
        assertThat(site.run("kubectl get pv -o jsonpath={..annotations}"))
                .as("the origin of the data, which relates it to its backups")
                .doesNotContain(kept);
    }

    private Set<String> keptIds(Application application) {
        return site.json("k3s backup list --deleted")
                .path("deleted")
                .valueStream()
                .filter(entry -> entry.toString().contains("\"default/" + application.claim + "\""))
                .map(entry -> entry.path("name").asString())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void truncateManifest() {
        String whole = Application.STOCK.manifest("step-" + step, "");
        copyManifest(whole.substring(0, random.nextBoolean() ? whole.indexOf("---") : whole.lastIndexOf("---")));
        site.awaitOutput("kubectl get configmap stock -o jsonpath={.data.mark}", "step-" + step);
        site.await(
                site.server,
                "k3s status -o json | grep -q ManifestIncomplete || ! kubectl get pvc stock --no-headers | grep -q Bound");
        site.run("kubectl delete pods -l app=stock");
        copyManifest(whole);
    }

    private void copyManifest(String text) {
        site.run("mkdir -p $(dirname %1$s); cat >%1$s <<'END'\n%2$sEND".formatted(MANIFEST, text));
    }

    private void breakHelm() {
        site.run(Application.helmScript("2Gi"));
        site.await(
                site.server,
                "kubectl get pods -n kube-system -l job-name=helm-install-db -o jsonpath={..restartCount} | grep -q '[2-9]'"
                        + " || kubectl get statefulset db -o yaml | grep -q 2Gi");
        site.run(Application.helmScript("1Gi"));
    }

    /** Every earlier backup stays restorable, whether the number is lowered or raised. */
    private void changeRetention(Application application) {
        lastBackup();
        Saved oldest = backups.stream()
                .filter(each -> each.disk() == hosts.disk)
                .findFirst()
                .orElseThrow();
        for (String setting : List.of("backup-retention: " + (random.nextInt(4) == 0 ? 30 : 1), "")) {
            site.run("mkdir -p /etc/rancher/k3s/config.yaml.d; echo '%s' >/etc/rancher/k3s/config.yaml.d/retention.yaml"
                    .formatted(setting));
            site.cluster.stop(site.server);
            hosts.startServer();
            site.await(site.server, "k3s backup save --name retention-" + step);
        }
        backUp();
        // Each mistake has a grace period of 14 backups.
        assertRestorable(backups.size() < 8 ? oldest : backups.get(backups.size() - 2), application);
    }

    private void assertRestorable(Saved saved, Application application) {
        String copy = "copy-" + step;
        site.run("k3s backup restore %s --claim default/%s --to-claim default/%s --to-node %s"
                .formatted(saved.name(), application.claim, copy, site.server));
        site.awaitOutput(
                "cat %s/sales".formatted(site.directory(copy)), saved.contents().get(application));
        site.run("kubectl annotate pvc %s kvorum.io/backup=false".formatted(copy));
    }

    /** A blank host takes the agent's name. */
    private void loseAgent() {
        lastBackup();
        site.cluster.reinstall(agent);
        site.run("kubectl delete node " + agent);
        hosts.joinAgent();
        site.run("k3s backup restore --node %1$s --to-node %1$s".formatted(agent));
        acceptRecentContent(Application.TILL);
    }

    private void acceptRecentContent(Application application) {
        String content = site.await(site.server, application.exec("cat /data/sales"));
        assertThat(content).as("the restored data of %s", application).isIn(recent.get(application));
        contents.put(application, content);
    }

    private void drill() {
        Saved saved = lastBackup();
        String live = hosts.moveToSpare();
        hosts.restoreSite(saved.name(), saved.server(), "--drill");
        awaitContents(saved.contents());
        site.run(Application.TILL.exec("echo drill >/data/sales"));
        assertThat(site.failure("k3s backup save")).contains("only reads the target");
        assertThat(site.attempt(
                                site.server,
                                "kubectl get nodes -o jsonpath={..addresses}; ip route; bridge fdb; kubectl get --raw /api/v1/nodes/%s/proxy/healthz"
                                        .formatted(live))
                        .out())
                .doesNotContain(lab.address(live))
                .doesNotEndWith("ok");
        hosts.returnTo(live);
    }

    /** The site continues on the spare host with the contents of its last backup. */
    private void loseSite() {
        Saved saved = lastBackup();
        String lost = hosts.moveToSpare();
        site.cluster.reinstall(lost);
        hosts.other = lost;
        hosts.restoreSite(saved.name(), saved.server(), "");
        site.run("kubectl delete node --ignore-not-found " + lost);
        contents.putAll(saved.contents());
        awaitContents(contents);
        backups.removeIf(each -> each.disk() != hosts.disk);
        backUp();
    }

    private void awaitContents(Map<Application, String> expected) {
        expected.forEach((application, content) -> site.awaitOutput(read(application), "[" + content + "]"));
    }

    private static String read(Application application) {
        return application.exec("echo \"[$(cat /data/sales 2>/dev/null)]\"");
    }

    private static String restore(Application application, String name) {
        return "k3s backup restore %s --claim default/%s --replace".formatted(name, application.claim);
    }
}
