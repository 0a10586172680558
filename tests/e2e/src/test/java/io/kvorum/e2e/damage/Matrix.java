package io.kvorum.e2e.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Runs the cases of one set-up. Independent cases share a start. A refusal decides the case whose file it names, and the others run
 * again; any other failure is bisected. Not thread-safe.
 */
final class Matrix {
    private static final String ETCD = HostFiles.SERVER + "/db/etcd";
    private static final Pattern REMEDY =
            Pattern.compile("(?i)\\b(restore|delete|remove|copy|move|run|start it|start the server)\\b");
    /** One file represents the contents of all unpacked layers. The image archives are the administrator's, and the source of repairs. */
    private static final Pattern OMITTED = Pattern.compile("/snapshots/\\d+/fs/(?!etc/group$)|/agent/images/");

    private final Setup setup;
    private final Selection selection;
    private final Site site;
    private final Report report;
    /** The files that the next start begins with. */
    private final HostFiles baseline;

    private final List<Case> pending = new ArrayList<>();
    /** Files that made a start fail. They are the first suspects in the next failure. */
    private final Set<String> failedFiles = new HashSet<>();

    private boolean needsReset = true;

    Matrix(Lab lab, Setup setup, Selection selection, Report report) {
        this.setup = setup;
        this.selection = selection;
        this.site = new Site(lab, setup);
        this.report = report;
        this.baseline = site.files().copy("baseline");
    }

    /** Creates the site and selects the cases from its files. Returns false if none is selected. */
    boolean prepare() throws IOException {
        site.create();
        pending.addAll(selection.select(cases()));
        return !pending.isEmpty();
    }

    /** Runs the prepared cases, and asserts that none has failed. */
    void verify() throws IOException {
        assertThat(pending).as("the selected cases").isNotEmpty();
        assertThat(run(List.of()))
                .as(() -> "a start without damage succeeds\n" + site.log())
                .isTrue();
        while (!pending.isEmpty()) {
            run(selection.isSingle() ? List.of(pending.getFirst()) : Batches.next(pending));
        }
        String summary = report.finish(selection.seed());
        System.out.println(summary);
        assertThat(report.failures()).as(summary).isEmpty();
    }

    private List<Case> cases() throws IOException {
        List<Case> cases = new ArrayList<>();
        for (String file : site.files().checksums().keySet()) {
            for (Damage damage : Damage.values()) {
                if (!OMITTED.matcher(file).find()
                        && damage.appliesTo(site.files().path(file))) {
                    cases.add(new Case(file, damage));
                }
            }
        }
        return cases;
    }

    /** Decides at least one of the cases. Returns true if they led to a healthy start together. */
    private boolean run(List<Case> batch) throws IOException {
        Map<String, String> intact = restore(batch);
        for (Case each : batch) {
            each.damage().apply(site.files().path(locate(each, intact)), each.random(selection.seed()));
        }
        site.makeLastCommitOriginal();
        Map<String, String> damaged = site.files().checksums();
        Site.Outcome outcome = site.start();
        var changes = new FileChanges(intact, damaged, site.files().checksums());
        if (outcome instanceof Site.Outcome.Healthy
                && !changes.replacedIdentity().isEmpty()) {
            outcome = new Site.Outcome.Unhealthy("replaced " + changes.replacedIdentity());
        }
        report.addStart(batch, outcome.toString(), site.log());
        switch (outcome) {
            case Site.Outcome.Healthy _ -> judgeStart(batch, changes);
            case Site.Outcome.Exited exit -> judgeExit(batch, exit, changes);
            case Site.Outcome.Unhealthy(String problem) -> {
                needsReset = true;
                bisect(batch, problem, suspects(batch, problem));
            }
        }
        return outcome instanceof Site.Outcome.Healthy;
    }

    /** Undoes the last start, and returns the checksums of the files. */
    private Map<String, String> restore(List<Case> batch) throws IOException {
        if (!needsReset) {
            Map<String, String> files = baseline.checksums();
            if (batch.stream().allMatch(each -> files.containsKey(locate(each, files)))) {
                site.files().replaceWith(baseline);
                return files;
            }
        }
        site.reset();
        baseline.replaceWith(site.files());
        needsReset = false;
        return baseline.checksums();
    }

    /** The current name of a case's file. A member of three renumbers its files as its log advances. */
    private static String locate(Case tested, Map<String, String> files) {
        if (files.containsKey(tested.file())) {
            return tested.file();
        }
        String general = Case.generalize(tested.file());
        return files.keySet().stream()
                .filter(file -> Case.generalize(file).equals(general))
                .findFirst()
                .orElse(tested.file());
    }

    private void judgeStart(List<Case> batch, FileChanges changes) throws IOException {
        for (Case each : batch) {
            String file = locate(each, changes.intact());
            if (changes.lacksRepair(file) && !isValidWireGuardKey(file)) {
                fail(each, "started, but left the file damaged");
            } else {
                decide(each, changes.isStillDamaged(file) ? Report.Result.STARTED : Report.Result.REPAIRED, "");
            }
        }
        if (setup == Setup.THREE) {
            advanceBaseline(batch, changes);
        }
    }

    /** A key with a changed bit is often another valid key, whose public key the node publishes at its start. */
    private boolean isValidWireGuardKey(String file) throws IOException {
        Path path = site.files().path(file);
        return path.endsWith("wireguard.key")
                && Files.exists(path)
                && Files.readString(path, StandardCharsets.ISO_8859_1)
                        .strip()
                        .matches("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");
    }

    /** The peers keep running, so the member must keep the log and the votes that it has acknowledged to them. */
    private void advanceBaseline(List<Case> batch, FileChanges changes) {
        for (Case each : batch) {
            String file = locate(each, changes.intact());
            if (file.startsWith(HostFiles.SERVER)
                    && changes.isStillDamaged(file)
                    && Files.exists(site.files().path(file).getParent())) {
                site.files().replaceWith(baseline, file);
            }
            // An unnoticed bit flip in a file that the member has written to since cannot be undone.
            needsReset |=
                    (each.damage() == Damage.FLIP || each.damage() == Damage.MIDDLE) && file.endsWith("/data.mdb");
        }
        baseline.replaceWith(site.files(), HostFiles.SERVER);
    }

    private void judgeExit(List<Case> batch, Site.Outcome.Exited exit, FileChanges changes) throws IOException {
        List<String> changed = changes.forbiddenForRefusal();
        needsReset = changed.stream().anyMatch(file -> file.startsWith(ETCD));
        List<Case> named = batch.stream()
                .filter(each -> names(exit.message(), locate(each, changes.intact())))
                .toList();
        if (named.size() != 1) {
            bisect(
                    batch,
                    "exited with %d without naming the file: %s".formatted(exit.status(), exit.message()),
                    named.isEmpty() ? closestTo(exit.message(), batch) : List.of(named.getFirst()));
            return;
        }
        Case refused = named.getFirst();
        if (!changed.isEmpty()) {
            bisect(batch, "refused, but changed %s: %s".formatted(changed, exit.message()), named);
        } else if (exit.status() == 0
                || exit.message().contains("\tat ")
                || !REMEDY.matcher(exit.message()).find()) {
            fail(refused, "exited with %d without a remedy: %s".formatted(exit.status(), exit.message()));
        } else if (setup == Setup.THREE && refused.file().startsWith(ETCD)) {
            fail(refused, "refused although its peers are healthy: " + exit.message());
        } else {
            decide(refused, Report.Result.REFUSED, exit.message());
        }
    }

    /** A store is restored as a whole, so a message may name the SQLite database or a directory of etcd instead of a file in it. */
    private static boolean names(String message, String file) {
        return Pattern.compile("/[\\w./-]*\\w")
                .matcher(message)
                .results()
                .map(match -> match.group())
                .anyMatch(path -> file.equals(path)
                        || file.equals(path + "-wal")
                        || (file.equals(path.replace(".crt", ".key")) && message.contains("its key"))
                        || (path.startsWith(ETCD) && file.startsWith(path + "/")));
    }

    /** The cases whose file name, without its extension, occurs in the message. */
    private static List<Case> closestTo(String message, List<Case> batch) {
        return batch.stream()
                .filter(each -> message.contains(each.file().replaceAll(".*/|\\..*", "")))
                .toList();
    }

    private List<Case> suspects(List<Case> batch, String problem) {
        return batch.stream()
                .filter(each -> failedFiles.contains(each.file())
                        || problem.contains(each.file())
                        || Batches.isDatabase(each.file()))
                .toList();
    }

    /** Finds one case that explains the problem. Cases that it does not need to run remain pending. */
    private void bisect(List<Case> batch, String problem, List<Case> suspects) throws IOException {
        if (batch.size() <= 1) {
            for (Case each : batch) {
                failedFiles.add(each.file());
                fail(each, problem);
            }
            return;
        }
        List<Case> first = suspects.isEmpty() || suspects.size() == batch.size()
                ? batch.stream()
                        .sorted(Comparator.comparing(Case::file))
                        .skip(batch.size() / 2)
                        .toList()
                : suspects;
        if (run(first)
                && run(batch.stream().filter(each -> !first.contains(each)).toList())) {
            report.addUnexplained(problem);
        }
    }

    private void fail(Case tested, String problem) throws IOException {
        Optional<Undetectable> known = Undetectable.of(tested, problem);
        if (known.isPresent()) {
            decide(tested, Report.Result.UNDETECTABLE, known.get().reason + ": " + problem);
        } else {
            decide(tested, Report.Result.FAILED, problem);
        }
    }

    private void decide(Case tested, Report.Result result, String detail) throws IOException {
        pending.remove(tested);
        report.add(tested, result, detail);
    }
}
